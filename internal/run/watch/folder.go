package watch

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// captureName matches the names that save gives.
var captureName = lazyregexp.New(`^episode-\d{8}T\d{6}Z(-\d+)?\.tar\.gz$`)

// A folder is the directory of captures.
type folder struct {
	dir  string
	keep int
}

// temp creates a file in the directory, and the directory if it is missing.
func (f folder) temp() (*atomicfile.Draft, error) {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return nil, err
	}
	return atomicfile.New(f.dir)
}

// check returns an error if a capture could not be saved.
func (f folder) check() error {
	file, err := f.temp()
	if err != nil {
		return err
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}

// save writes a capture atomically under a new name, and returns its path.
func (f folder) save(start time.Time, write func(io.Writer) error) (string, error) {
	file, err := f.temp()
	if err != nil {
		return "", err
	}
	defer file.Discard()
	if err := write(file); err != nil {
		return "", err
	}
	base := filepath.Join(f.dir, "episode-"+start.UTC().Format("20060102T150405Z"))
	for n, path := 2, base+".tar.gz"; ; n, path = n+1, fmt.Sprintf("%s-%d.tar.gz", base, n) {
		switch _, err := os.Lstat(path); {
		case errors.Is(err, fs.ErrNotExist):
			return path, file.Commit(path)
		case err != nil:
			return "", err
		}
	}
}

// prune deletes the oldest captures beyond keep, but never the one at newest. A file
// counts only if both its name and its content are those of watch.
func (f folder) prune(newest string) error {
	entries, err := os.ReadDir(f.dir)
	var others []fs.FileInfo
	for _, e := range entries {
		path := filepath.Join(f.dir, e.Name())
		if info, err := e.Info(); err == nil && path != newest && info.Mode().IsRegular() && captureName().MatchString(e.Name()) && isEpisode(path) {
			others = append(others, info)
		}
	}
	slices.SortStableFunc(others, func(a, b fs.FileInfo) int { return a.ModTime().Compare(b.ModTime()) })
	for _, old := range others[:max(0, len(others)+1-f.keep)] {
		err = errors.Join(err, os.Remove(filepath.Join(f.dir, old.Name())))
	}
	return err
}

func isEpisode(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	return capture.IsEpisode(file)
}
