//go:build unix

package trusted

import (
	"io/fs"
	"syscall"
)

// openFlags keep a pipe from blocking the reader.
const openFlags = syscall.O_RDONLY | syscall.O_NONBLOCK

func onlyOwnerWrites(file, reference fs.FileInfo) bool {
	have, want := file.Sys().(*syscall.Stat_t), reference.Sys().(*syscall.Stat_t)
	otherGroupWrites := file.Mode()&0o020 != 0 && have.Gid != want.Gid
	return have.Uid == want.Uid && file.Mode()&0o002 == 0 && !otherGroupWrites
}
