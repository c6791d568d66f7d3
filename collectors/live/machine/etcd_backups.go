package machine

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
)

// backupSuffixes end the names of saved snapshots and of archives. etcdctl writes a snapshot as NAME.part first.
var backupSuffixes = []string{".db", ".part", ".snapshot", ".gz", ".tgz", ".tar", ".zip", ".zst", ".xz"}

func isBackupFile(e fs.DirEntry) bool {
	return e.Type().IsRegular() && slices.Contains(backupSuffixes, path.Ext(e.Name()))
}

// backupsBeside lists the saved snapshots in etcd's data directory, the largest first. They land there because it is the only
// writable mount of etcd's pod. A directory counts as one entry if it holds nothing else.
func (s *Source) backupsBeside(dir string) (found []host.SavedSnapshots) {
	entries, _ := os.ReadDir(s.at(dir)) // etcdData has reported an unreadable directory
	for _, e := range entries[:min(len(entries), maxEntries)] {
		files := []fs.DirEntry{e}
		if e.IsDir() && !strings.HasPrefix(e.Name(), "member") {
			files, _ = os.ReadDir(filepath.Join(s.at(dir), e.Name()))
		}
		if len(files) == 0 || slices.ContainsFunc(files, func(f fs.DirEntry) bool { return !isBackupFile(f) }) {
			continue
		}
		saved := host.SavedSnapshots{Path: path.Join(s.onNode(dir), e.Name()), Files: len(files)}
		for _, f := range files {
			if info, err := f.Info(); err == nil {
				saved.Size += info.Size()
			}
		}
		found = append(found, saved)
	}
	slices.SortStableFunc(found, func(a, b host.SavedSnapshots) int { return cmp.Compare(b.Size, a.Size) })
	return found[:min(len(found), host.MostSavedSnapshots)]
}
