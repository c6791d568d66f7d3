//go:build unix

package cli

import (
	"io/fs"
	"os"
	"syscall"
)

func keepOwner(f *os.File, of fs.FileInfo) error {
	owner := of.Sys().(*syscall.Stat_t)
	return f.Chown(int(owner.Uid), int(owner.Gid))
}
