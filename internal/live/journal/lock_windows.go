package journal

import (
	"os"

	"golang.org/x/sys/windows"
)

// TryLock locks a file until it is closed or the process ends. It does not wait.
func TryLock(f *os.File, exclusive bool) bool {
	how := uint32(windows.LOCKFILE_FAIL_IMMEDIATELY)
	if exclusive {
		how |= windows.LOCKFILE_EXCLUSIVE_LOCK
	}
	// Locks are mandatory here, so the locked byte lies behind the content.
	return windows.LockFileEx(windows.Handle(f.Fd()), how, 0, 1, 0, &windows.Overlapped{Offset: 1 << 20}) == nil
}

// SyncDir does nothing: Windows cannot sync a directory.
func SyncDir(string) error { return nil }
