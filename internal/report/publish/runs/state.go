package runs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// reserved is the size of a state file. The state of 200 incidents takes about a tenth of it.
const reserved = 256 << 10

// A StateFile is the path of a small file that can still be written on a full disk, because it is overwritten in place.
// A write is therefore not atomic. The content must show where it ends, and have a checksum.
type StateFile string

// State returns the state file of the folder.
func (f *Folder) State() StateFile { return StateFile(filepath.Join(f.path, sub, "state")) }

func (s StateFile) open() (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(string(s)), 0o700); err != nil {
		return nil, err
	}
	return os.OpenFile(string(s), os.O_RDWR|os.O_CREATE, 0o600)
}

// Read returns the content with its padding, or nothing if there is no file.
func (s StateFile) Read() ([]byte, error) {
	content, err := os.ReadFile(string(s))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return content, err
}

// Write replaces the content, and reserves room for more.
func (s StateFile) Write(content []byte) error {
	file, err := s.open()
	if err != nil {
		return err
	}
	padded := make([]byte, max(len(content), reserved))
	copy(padded, content)
	_, err = file.Write(padded)
	return errors.Join(err, file.Sync(), file.Close())
}

// TryLock keeps other runs out until release is called, or reports that another has the lock.
// If the file cannot be locked at all, it succeeds without a lock.
func (s StateFile) TryLock() (release func(), isBusy bool) {
	file, err := s.open()
	if err != nil {
		return func() {}, false
	}
	if isLockedByOther(file) {
		file.Close()
		return func() {}, true
	}
	return func() { file.Close() }, false
}
