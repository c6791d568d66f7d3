package fix

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// The bounds of how long a test of syncs may last.
const (
	fsyncLeast = time.Second
	fsyncMost  = 2 * time.Minute
)

// FsyncTest measures fdatasync latency in the directory args[0], or else in etcd's
// data directory. A test that fails partway returns its result and the error.
func FsyncTest(ctx context.Context, env *run.Env, args []string, lasts time.Duration) (*etcdview.Fsync, error) {
	if lasts < fsyncLeast || lasts > fsyncMost {
		return nil, usererr.Usagef("--for %s: want %s to %s", lasts, fsyncLeast, fsyncMost)
	}
	dir, err := fsyncDir(args)
	if err != nil {
		return nil, err
	}
	// Whose connection breaks leaves nothing behind either.
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGHUP)
	defer stop()
	const planned = writer.FsyncBytes / writer.FsyncWrite
	at := env.Now()
	r, err := writer.FsyncTest{
		Dir: dir, For: lasts,
		Begins: func() {
			env.Note("this loads the disk of %s: up to %d syncs, %s, for at most %s; Ctrl-C stops and cleans up", dir, planned, checks.Bytes(writer.FsyncBytes), lasts)
		},
		Progress: func(done, total int) { env.ProgressNote("%d of %d syncs", done, total) },
	}.Do(ctx)
	env.EraseProgress()
	if err != nil && len(r.Took) == 0 {
		return nil, fmt.Errorf("the test did not run: %w", err)
	}
	return etcdview.NewFsync(at, dir, r.Took, writer.FsyncWrite, planned, r.Elapsed, r.Stopped, r.Enough), err
}

// fsyncDir is the folder whose disk is tested.
func fsyncDir(args []string) (string, error) {
	dir := ""
	if len(args) == 1 {
		dir = args[0]
	} else if dir = machine.EtcdData(machine.Config{}); dir == "" {
		return "", usererr.Usage(usererr.Hint(errors.New("no etcd has its data on this machine, as far as can be seen: say which directory's disk to test"),
			"ktriage host fsync-test DIR"))
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", usererr.Usagef("%s: %v", dir, err)
	}
	switch st, err := os.Stat(abs); {
	case errors.Is(err, os.ErrNotExist):
		return "", usererr.Usagef("%s: there is no such directory", dir)
	case err != nil:
		return "", err
	case !st.IsDir():
		return "", usererr.Usagef("%s is not a directory", dir)
	}
	return abs, nil
}
