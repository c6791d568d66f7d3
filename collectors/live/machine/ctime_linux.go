package machine

import (
	"io/fs"
	"syscall"
	"time"
)

// changeTime returns the ctime of a file. Unlike the mtime, it is not kept by cp -p, a rename or a package manager.
func changeTime(info fs.FileInfo) time.Time {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return time.Unix(st.Ctim.Unix())
	}
	return info.ModTime()
}
