// Package atomicfile writes files that appear whole or not at all, also after a power cut.
//
// The libraries for this do not fit. renameio does not build on Windows. Moby's atomicwriter cannot abandon
// a half-written file, keep a file's owner, or stay inside an [os.Root].
package atomicfile

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Prefix starts the name of a draft in a directory.
const Prefix = ".ktriage-"

// A FileSystem resolves names. It is an [os.Root] or [Host].
type FileSystem interface {
	OpenFile(name string, flag int, mode fs.FileMode) (*os.File, error)
	Rename(from, to string) error
	Remove(name string) error
}

// Host resolves names as the os package does.
type Host struct{}

func (Host) OpenFile(name string, flag int, mode fs.FileMode) (*os.File, error) {
	return os.OpenFile(name, flag, mode)
}
func (Host) Rename(from, to string) error { return os.Rename(from, to) }
func (Host) Remove(name string) error     { return os.Remove(name) }

// A Draft is a temporary file that can take the place of another file in its directory.
type Draft struct {
	*os.File
	in   FileSystem
	name string
}

// Create starts a draft under a name, which must not exist.
func Create(in FileSystem, name string, mode fs.FileMode) (*Draft, error) {
	f, err := in.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return nil, err
	}
	return &Draft{f, in, name}, nil
}

// NameIn returns a new name for a draft in a directory.
func NameIn(dir string) string { return filepath.Join(dir, Prefix+rand.Text()) }

// New starts a draft in a directory. Only its owner can read it.
func New(dir string) (*Draft, error) { return Create(Host{}, NameIn(dir), 0o600) }

// Discard closes and removes the draft.
func (d *Draft) Discard() {
	d.Close()
	_ = d.in.Remove(d.name) // a draft that stays is hidden, and replaces nothing
}

// Commit syncs the draft and renames it to path. If that fails, it discards the draft.
func (d *Draft) Commit(path string) error {
	err := errors.Join(d.Sync(), d.Close())
	if err == nil {
		err = d.in.Rename(d.name, path)
	}
	if err != nil {
		d.Discard()
	}
	return err
}

// Save writes the content and commits the draft. If prepare is not nil, it can set the mode and the owner first.
func (d *Draft) Save(path string, content []byte, prepare func(*os.File) error) error {
	_, err := d.Write(content)
	if err == nil && prepare != nil {
		err = prepare(d.File)
	}
	if err != nil {
		d.Discard()
		return err
	}
	return d.Commit(path)
}

// WriteFile replaces a file by one that only its owner can read. Of concurrent writers, the last wins.
func WriteFile(path string, content []byte) error {
	d, err := New(filepath.Dir(path))
	if err != nil {
		return err
	}
	return d.Save(path, content, nil)
}
