package cli

import (
	"os"

	"golang.org/x/sys/unix"
)

// hasData reports whether a pipe has unread bytes, and takes none. ssh and CI systems leave an empty one open.
func hasData(pipe *os.File) bool {
	n, err := unix.IoctlGetInt(int(pipe.Fd()), unix.TIOCINQ)
	return err == nil && n > 0
}
