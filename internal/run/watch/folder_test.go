package watch

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/capture"
)

func names(t *testing.T, dir string) (out []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		out = append(out, e.Name())
	}
	return out
}

func TestOnlyOwnCapturesAreDeleted(t *testing.T) {
	var plain, saved bytes.Buffer
	write := func(w io.Writer) error { return capture.WriteEpisode(w, capture.Episode{}, nil, plain.Bytes(), nil) }
	f := folder{t.TempDir(), 2}
	if err := errors.Join(
		capture.NewRecorder(&plain).Close(capture.Meta{}), write(&saved),
		os.WriteFile(filepath.Join(f.dir, "episode-20200101T000000Z.tar.gz"), plain.Bytes(), 0o600),
		os.WriteFile(filepath.Join(f.dir, "renamed.tar.gz"), saved.Bytes(), 0o600),
		os.Symlink("renamed.tar.gz", filepath.Join(f.dir, "episode-20200102T000000Z.tar.gz")),
	); err != nil {
		t.Fatal(err)
	}
	for _, s := range []int{0, 1, 2, 2} {
		path, err := f.save(at(s), write)
		if err = errors.Join(err, f.prune(path)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := f.save(at(3), func(io.Writer) error { return syscall.ENOSPC }); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("on a full disk: got %v", err)
	}
	want := []string{
		"episode-20200101T000000Z.tar.gz", "episode-20200102T000000Z.tar.gz",
		"episode-20260301T120002Z-2.tar.gz", "episode-20260301T120002Z.tar.gz", "renamed.tar.gz",
	}
	if diff := cmp.Diff(want, names(t, f.dir)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
