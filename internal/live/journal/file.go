package journal

import (
	"os"
	"path/filepath"

	"github.com/ktriage/ktriage/internal/atomicfile"
)

// Replace writes a file atomically and durably, with mode 0600 unless prepare changes that. The temporary file's name
// begins with a dot, which the kubelet skips, and is fixed, so that the next write removes what a killed one left.
// The caller must be the file's only writer.
func Replace(path string, content []byte, prepare func(*os.File) error) error {
	os.Remove(Temporary(path))
	draft, err := atomicfile.Create(atomicfile.Host{}, Temporary(path), 0o600)
	if err == nil {
		err = draft.Save(path, content, prepare)
	}
	if err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// Temporary returns the file through which Replace writes path.
func Temporary(path string) string {
	return filepath.Join(filepath.Dir(path), "."+filepath.Base(path)+".ktriage")
}
