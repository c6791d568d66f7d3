package txn

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/shirou/gopsutil/v3/disk"
)

func TestAnArchiveLeavesRoomForADefragmentation(t *testing.T) {
	dataDir := t.TempDir()
	snap := filepath.Join(dataDir, "member", "snap")
	if err := errors.Join(os.MkdirAll(snap, 0o700), os.WriteFile(filepath.Join(snap, "db"), make([]byte, 1000), 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name           string
		free, etcdDisk uint64
		want           error
	}{
		{"there is room on etcd's disk", spareBytes + 1004, 1, nil},
		{"etcd needs the room", spareBytes + 1003, 1, ErrNoRoom},
		{"etcd has another disk", spareBytes + 4, 2, nil},
		{"the disk is full", 100, 2, ErrNoRoom},
	} {
		a := Archive{Dir: filepath.Join(t.TempDir(), "copies"), EtcdDataDir: dataDir}
		a.Usage = func(_ context.Context, path string) (*disk.UsageStat, error) {
			if path == dataDir {
				return &disk.UsageStat{Total: tt.etcdDisk}, nil
			}
			return &disk.UsageStat{Total: 1, Free: tt.free}, nil
		}
		path, err := a.Save(t.Context(), "copy", func(w io.Writer) error {
			_, err := io.WriteString(w, "data")
			return err
		})
		files, _ := os.ReadDir(a.Dir)
		content, _ := os.ReadFile(path)
		switch {
		case !errors.Is(err, tt.want):
			t.Errorf("%s: got %v, want %v", tt.name, err, tt.want)
		case err != nil && len(files) > 0:
			t.Errorf("%s: %s is left", tt.name, files[0].Name())
		case err == nil && string(content) != "data":
			t.Errorf("%s: the copy has %q", tt.name, content)
		}
	}
}
