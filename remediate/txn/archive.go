package txn

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/shirou/gopsutil/v3/disk"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/live/journal"
)

// An Archive is a private directory for copies of what a change removes. It never fills its disk.
type Archive struct {
	Dir string
	// EtcdDataDir is that of this machine's etcd, if it has one.
	EtcdDataDir string
	// Usage measures the file system of a path. Nil asks the operating system.
	Usage func(ctx context.Context, path string) (*disk.UsageStat, error)
}

// ErrNoRoom says that a copy would leave too little free disk space.
var ErrNoRoom = errors.New("not enough free disk space")

// spareBytes is enough for four of etcd's WAL segments of 64 MB.
const spareBytes = 256 << 20

// Save stores a file that only its owner can read. When it returns the path, the whole file is on the disk.
// After an error, there is no file.
func (a Archive) Save(ctx context.Context, name string, write func(io.Writer) error) (path string, _ error) {
	if err := os.MkdirAll(a.Dir, 0o700); err != nil {
		return "", err
	}
	free, reserved, err := a.space(ctx)
	if err != nil {
		return "", fmt.Errorf("measure the free disk space of %s: %w", a.Dir, err)
	}
	draft, err := atomicfile.New(a.Dir)
	if err != nil {
		return "", err
	}
	noRoom := fmt.Errorf("%w in %s: %s is free, and %s must stay free", ErrNoRoom, a.Dir, checks.Bytes(free), checks.Bytes(reserved))
	if err := write(&limitedWriter{to: draft, left: free - reserved, exceeded: noRoom}); err != nil {
		draft.Discard()
		return "", err
	}
	path = filepath.Join(a.Dir, name)
	if err := draft.Commit(path); err != nil {
		return "", err
	}
	return path, errors.Join(journal.SyncDir(a.Dir), journal.SyncDir(filepath.Dir(a.Dir)))
}

// space reserves the size of etcd's database on etcd's own disk, because a defragmentation writes a second copy.
func (a Archive) space(ctx context.Context) (free, reserved int64, _ error) {
	usage := a.Usage
	if usage == nil {
		usage = disk.UsageWithContext
	}
	own, err := usage(ctx, a.Dir)
	if err != nil {
		return 0, 0, err
	}
	free, reserved = int64(own.Free), spareBytes
	database, err := os.Stat(filepath.Join(a.EtcdDataDir, "member", "snap", "db"))
	if a.EtcdDataDir == "" || err != nil {
		return free, reserved, nil
	}
	// File systems of the same size count as one, which only reserves more.
	if etcd, err := usage(ctx, a.EtcdDataDir); err != nil || etcd.Total == own.Total {
		reserved += database.Size()
	}
	return free, reserved, nil
}

type limitedWriter struct {
	to       io.Writer
	left     int64
	exceeded error
}

func (w *limitedWriter) Write(b []byte) (int, error) {
	if w.left -= int64(len(b)); w.left < 0 {
		return 0, w.exceeded
	}
	return w.to.Write(b)
}
