package integration

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The snapshot is of an etcd 3.6.16 that one rewritten key filled to its 2 MB quota.
func TestEtcdFiles(t *testing.T) {
	const compressed = "testdata/etcd-3.6-nospace.db.gz"
	b, readErr := os.ReadFile(compressed)
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err := errors.Join(readErr, err); err != nil {
		t.Fatal(err)
	}
	if b, err = io.ReadAll(z); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write := func(name string, b []byte) string {
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, b, 0o600)); err != nil {
			t.Fatal(err)
		}
		return name
	}
	whole, cut := write("backup", b), write("cut", b[:len(b)/2])
	flipped := bytes.Clone(b)
	flipped[len(b)-1] ^= 1
	changed := write("changed.db", flipped)
	data, capture := filepath.Join(dir, "data"), filepath.Join(dir, "capture.tar.gz")
	write("data/member/snap/db", b[:len(b)-32])
	write("data/member/wal/0000000000000000-0000000000000000.wal", []byte("s3cret: no space left on device\n"))
	invoke("capture", "--from", whole, "-o", capture)
	const culprit = `old revisions of "/registry/configmaps/shop/state"`
	for _, tc := range []struct {
		command, from, want string
		code                int
	}{
		{"doctor", whole, culprit, 2},
		{"doctor", capture, culprit, 2},
		{"doctor --full", data, `"/registry/secrets/shop/db" cannot be decoded`, 2},
		{"doctor", cut, "corrupt: truncated", 2},
		{"doctor", cut, "ktriage doctor SNAPSHOT", 2},
		{"doctor", whole, "The file is intact: revision", 2},
		{"doctor", changed, "CRITICAL changed.db: database file is corrupt", 2},
		{"doctor", compressed, "unpack it", 3},
		{"doctor -o json --from demo", whole, "the database holds the alarm NOSPACE", 2},
		{"etcd top", whole, "SHA-256 matches", 0},
		{"etcd top --depth 2", data, "configmaps in shop", 0},
		{"etcd top", cut, "damaged: truncated", 2},
	} {
		code, out, errs := invoke(append(strings.Fields(tc.command), "--from", tc.from)...)
		got := strings.Join(strings.Fields(out+errs), " ")
		if code != tc.code || !strings.Contains(got, tc.want) || strings.Contains(got, "s3cret") {
			t.Errorf("%+v: exit code %d:\n%.2000s%s", tc, code, out, errs)
		}
	}
}
