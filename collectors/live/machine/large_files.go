package machine

import (
	"cmp"
	"context"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
)

const mostLargeFiles = 5

// isNearlyFull includes every file system that host-disk-full reports.
func isNearlyFull(p host.Place) bool {
	const walSegments, plenty = 2 * 64e6, 50 << 30
	return p.Size > 0 && (p.Free < walSegments || p.Free < min(p.Size/20, plenty))
}

// largestFiles lists what takes most of the file system of etcd's data, apart from that data. Many files in one
// directory count as one entry.
func (s *Source) largestFiles(ctx context.Context, data host.Place) []host.LargeFiles {
	dataDir, err := os.Stat(s.at(data.Path))
	if err != nil || data.Mount == "" {
		return nil
	}
	enter := func(dir string, e fs.DirEntry) bool {
		info, err := e.Info()
		return err == nil && deviceOf(info) == deviceOf(dataDir) && !s.holdsEtcdFiles(dir)
	}
	totals, largest := map[string]host.LargeFiles{}, map[string]host.LargeFiles{}
	s.walk(ctx, []string{data.Mount}, enter, func(file string, e fs.DirEntry) {
		info, err := e.Info()
		if err != nil {
			return
		}
		dir, size := path.Dir(file), sizeOnDisk(info)
		totals[dir] = host.LargeFiles{Path: dir, Files: totals[dir].Files + 1, Size: totals[dir].Size + size}
		if size > largest[dir].Size {
			largest[dir] = host.LargeFiles{Path: file, Files: 1, Size: size}
		}
	})
	var found []host.LargeFiles
	for dir, total := range totals {
		holdsData := dir == data.Path || dir == data.Mount // nobody must take it for a directory to delete
		if holdsData || 4*largest[dir].Size >= 3*total.Size {
			total = largest[dir]
		}
		if total.Size > int64(data.Size/100) {
			found = append(found, total)
		}
	}
	slices.SortFunc(found, func(a, b host.LargeFiles) int {
		return cmp.Or(cmp.Compare(b.Size, a.Size), cmp.Compare(a.Path, b.Path))
	})
	return found[:min(len(found), mostLargeFiles)]
}

// holdsEtcdFiles reports whether a directory is the member directory of any etcd, or the --wal-dir of this node's.
func (s *Source) holdsEtcdFiles(dir string) bool {
	if dir == path.Clean(s.node().Flag(host.Etcd, "wal-dir", "")) {
		return true
	}
	if !strings.HasPrefix(path.Base(dir), "member") { // a recovery sets it aside under a longer name
		return false
	}
	_, err := os.Stat(s.at(path.Join(dir, "snap")))
	return err == nil
}
