package journal

import (
	"errors"
	"os"
	"path/filepath"
)

// Replace writes a file atomically and durably, with mode 0600 unless prepare changes that. The temporary file's name
// begins with a dot, which the kubelet skips, and is fixed, so that the next write removes what a killed one left.
// The caller must be the file's only writer.
func Replace(path string, content []byte, prepare func(*os.File) error) error {
	os.Remove(Temporary(path))
	f, err := os.OpenFile(Temporary(path), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		err = install(f, path, content, prepare)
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

// WriteFile writes a file atomically, with mode 0600. Of concurrent writers, the last wins.
func WriteFile(path string, content []byte) error { return WriteFileWith(path, content, nil) }

// WriteFileWith is WriteFile, and lets prepare set the mode and the owner before the file appears.
func WriteFileWith(path string, content []byte, prepare func(*os.File) error) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".ktriage-*")
	if err != nil {
		return err
	}
	return install(f, path, content, prepare)
}

// install fills a temporary file and renames it to path, or else removes it.
func install(f *os.File, path string, content []byte, prepare func(*os.File) error) error {
	_, err := f.Write(content)
	if err == nil && prepare != nil {
		err = prepare(f)
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		os.Remove(f.Name())
	}
	return err
}
