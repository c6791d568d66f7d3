package live

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func soundSnapshot() []byte {
	database := []byte(strings.Repeat("page", 1024))
	trailer := sha256.Sum256(database)
	return append(database, trailer[:]...)
}

func TestSnapshotWithoutHardLinks(t *testing.T) {
	content, dir := soundSnapshot(), t.TempDir()
	save := func(name string) (verified, error) {
		sent := false
		return saveStream(filepath.Join(dir, name), func(_, _ string) error { return syscall.EPERM }, func() ([]byte, error) {
			if sent {
				return nil, io.EOF
			}
			sent = true
			return content, nil
		})
	}
	v, err := save("new.db")
	got, _ := os.ReadFile(filepath.Join(dir, "new.db"))
	if files, _ := os.ReadDir(dir); err != nil || string(got) != string(content) || len(files) != 1 {
		t.Fatalf("got %v, %d bytes and files %v", err, len(got), files)
	}
	if v.fileHash != fmt.Sprintf("%x", sha256.Sum256(content)) || v.database != fmt.Sprintf("%x", content[len(content)-sha256.Size:]) {
		t.Errorf("got hashes %+v", v)
	}

	for name, existing := range map[string]string{"old.db": "precious", "empty.db": ""} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(existing), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := save(name)
		if got, readErr := os.ReadFile(filepath.Join(dir, name)); readErr != nil || string(got) != existing {
			t.Errorf("%s was replaced: %v", name, readErr)
		}
		_, kept, _ := strings.Cut(fmt.Sprint(err), "is kept as ")
		if got, _ := os.ReadFile(kept); string(got) != string(content) {
			t.Errorf("the error does not name the verified snapshot: %v", err)
		}
	}
}
