package runs

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// isLockedByOther locks a file until it is closed, unless another has locked it.
func isLockedByOther(f *os.File) bool {
	const how = windows.LOCKFILE_EXCLUSIVE_LOCK | windows.LOCKFILE_FAIL_IMMEDIATELY
	// Locks are mandatory here, so the locked byte lies behind the content.
	err := windows.LockFileEx(windows.Handle(f.Fd()), how, 0, 1, 0, &windows.Overlapped{Offset: 1 << 30})
	return errors.Is(err, windows.ERROR_LOCK_VIOLATION)
}
