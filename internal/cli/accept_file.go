package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/ktriage/ktriage/internal/atomicfile"
)

// An acceptFile is the path of a ktriage.yaml. It need not exist.
type acceptFile string

func (f acceptFile) String() string { return string(f) }

// Edit implements [Store]. It keeps the file's mode, its owner and a symbolic link to it.
func (f acceptFile) Edit(_ context.Context, edit func([]byte) ([]byte, error)) error {
	content, err := os.ReadFile(string(f))
	isNew := errors.Is(err, fs.ErrNotExist)
	if err != nil && !isNew {
		return err
	}
	if content, err = edit(content); err != nil {
		return err
	}
	if isNew {
		return errors.Join(os.MkdirAll(filepath.Dir(string(f)), 0o755), os.WriteFile(string(f), content, 0o644))
	}
	if err := replaceFile(string(f), content); err != nil {
		return fmt.Errorf("write %s: %w", f, err)
	}
	return nil
}

// replaceFile writes a file whole, or leaves it as it was.
func replaceFile(path string, content []byte) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	old, err := os.OpenFile(path, os.O_WRONLY, 0) // a rename would also replace a read-only file
	if err != nil {
		return err
	}
	info, err := old.Stat()
	if err = errors.Join(err, old.Close()); err != nil {
		return err
	}
	draft, err := atomicfile.New(filepath.Dir(path))
	if err != nil {
		return err
	}
	return draft.Save(path, content, func(f *os.File) error {
		return errors.Join(keepOwner(f, info), f.Chmod(info.Mode().Perm()))
	})
}
