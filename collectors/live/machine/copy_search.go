package machine

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/model/unfinished"
)

const (
	// maxSearched bounds the directory entries of one place. A count, unlike a timeout, finds the same files in each run.
	maxSearched = 5000
	// maxListed bounds the entries of one directory.
	maxListed = 10 * maxSearched
	// maxCopySize is many times that of kubeadm's manifests, which have 1 to 5 KB.
	maxCopySize = 64 << 10
)

// A copyPlace is a directory in which operators or kubeadm leave copies of files.
type copyPlace struct {
	dir    string
	depth  int                    // the levels of directories that are searched below it
	enters func(name string) bool // which of those directories
}

// lostFilePlaces are searched for a configuration file or a CA that is missing or invalid. /opt and /srv are left out, because the volumes
// of pods can be there.
func lostFilePlaces(enters func(name string) bool) (places []copyPlace) {
	for dir, depth := range map[string]int{
		unfinished.ConfigDir: 3, "/root": 3, "/tmp": 2, "/var/tmp": 2, "/home": 3, "/var/backups": 2, "/backup": 2, "/etc": 1, "/": 0,
	} {
		places = append(places, copyPlace{dir, depth, enters})
	}
	return places
}

// A copySearch finds copies of a node's files. It lists each directory once.
type copySearch struct {
	*Source
	listed map[string][]fs.DirEntry
}

func (s *Source) searchCopies() copySearch { return copySearch{s, map[string][]fs.DirEntry{}} }

// find returns the regular files that match in some places, sorted.
func (s copySearch) find(places []copyPlace, matches func(dir, name string) bool) (files []string) {
	for _, place := range places {
		level, searched := []string{path.Clean(place.dir)}, 0
		for range place.depth + 1 {
			var below []string
			for _, dir := range level {
				if searched > maxSearched {
					break
				}
				searched += len(s.list(dir))
				for _, e := range s.list(dir) {
					switch {
					case e.IsDir() && place.enters(e.Name()):
						below = append(below, path.Join(dir, e.Name()))
					case e.Type().IsRegular() && matches(dir, e.Name()):
						files = append(files, path.Join(dir, e.Name()))
					}
				}
			}
			level = below
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// list returns nothing for a directory that cannot be read. Most places do not exist, or are root's.
func (s copySearch) list(dir string) []fs.DirEntry {
	if entries, ok := s.listed[dir]; ok {
		return entries
	}
	var entries []fs.DirEntry
	if f, err := os.Open(s.at(dir) + "/."); err == nil { // the suffix keeps a pipe from blocking the reader
		entries, _ = f.ReadDir(maxListed)
		f.Close()
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	s.listed[dir] = entries
	return entries
}
