package live

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/shirou/gopsutil/v3/disk"
)

// The test of syncs is the one that etcd's hardware guide names: 22 MiB, written
// 2300 bytes at a time, each made to last by fdatasync before the next.
const (
	FsyncWrite = 2300
	FsyncBytes = 22 << 20
	// FsyncRoom is what has to be free besides: etcd takes its log in pieces of
	// 64 MB at once and ends if it gets none; four of them stay.
	FsyncRoom = 4 * 64_000_000
)

// fsyncHopeless is how long one sync may take before the test ends: no etcd
// keeps its place on such a disk, and nothing more is to be learnt.
const fsyncHopeless = 5 * time.Second

// An FsyncTest times how long a disk takes to make small writes last. It writes a
// file of its own, which is gone afterwards whatever happens: where the file
// system allows it, it has no name any more when the first byte is written.
type FsyncTest struct {
	Dir      string
	For      time.Duration         // how long it may last
	Begins   func()                // told when nothing speaks against it, before the first write; may be nil
	Progress func(done, total int) // told now and then; may be nil

	room  func(dir string) (int64, error)
	named bool // the file keeps its name until the end, as on other file systems
}

// An FsyncResult is what was measured.
type FsyncResult struct {
	Took    []time.Duration // each sync, in their order
	Elapsed time.Duration
	Stopped string // why it ended before all was written; empty if it did not
	Enough  bool   // it ended because its time was over, or a sync was hopeless
}

// Do makes the test. It returns an error only if nothing was measured.
func (t FsyncTest) Do(ctx context.Context) (r FsyncResult, err error) {
	if t.room == nil {
		t.room = room
	}
	free, err := t.room(t.Dir)
	switch {
	case err != nil:
		return r, fmt.Errorf("cannot read free space of %s: %w", t.Dir, err)
	case free < FsyncBytes+FsyncRoom:
		return r, fmt.Errorf("%s has %d MB free; the test writes %d MB and must leave %d MB for etcd's WAL", t.Dir, free/1e6, FsyncBytes/1_000_000, FsyncRoom/1_000_000)
	}
	kind, volatile := kindOf(t.Dir)
	if volatile {
		return r, fmt.Errorf("%s is in memory (%s): there is no disk to time", t.Dir, kind)
	}
	b := make([]byte, 8)
	rand.Read(b) // never fails
	name := filepath.Join(t.Dir, ".ktriage-fsync-test-"+hex.EncodeToString(b))
	f, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return r, err
	}
	// Some file systems do not sync what has no name: there it keeps it.
	gone := !t.named && (kind == "ext4" || kind == "xfs") && os.Remove(name) == nil
	if t.Begins != nil {
		t.Begins()
	}
	type one struct {
		took time.Duration
		err  error
	}
	const total = FsyncBytes / FsyncWrite
	took, quit := make(chan one, total+1), make(chan struct{})
	go func() { // a disk that hangs cannot be interrupted, but left
		defer close(took)
		defer f.Close()
		if err := reserve(f, FsyncBytes); err != nil {
			took <- one{err: err}
			return
		}
		buf := make([]byte, FsyncWrite)
		rand.Read(buf) // what compresses well would be no test
		for range total {
			select {
			case <-quit:
				return
			default:
			}
			if _, err := f.Write(buf); err != nil {
				took <- one{err: err}
				return
			}
			began := time.Now()
			err := datasync(f)
			took <- one{time.Since(began), err}
			if err != nil {
				return
			}
		}
	}()
	began := time.Now()
	defer func() {
		close(quit)
		if !gone {
			if e := os.Remove(name); e != nil && !errors.Is(e, os.ErrNotExist) {
				err = errors.Join(err, fmt.Errorf("cannot remove the test file: %w", e))
			}
		}
		r.Elapsed = time.Since(began)
	}()
	over := time.NewTimer(t.For)
	defer over.Stop()
	hangs := time.NewTimer(fsyncHopeless)
	defer hangs.Stop()
	for {
		select {
		case x, more := <-took:
			if !more {
				return r, nil
			}
			if x.err != nil {
				if len(r.Took) == 0 {
					return r, fmt.Errorf("write to %s: %w", t.Dir, x.err)
				}
				r.Stopped = x.err.Error()
				return r, nil
			}
			r.Took = append(r.Took, x.took)
			hangs.Reset(fsyncHopeless)
			if t.Progress != nil && len(r.Took)%2500 == 0 {
				t.Progress(len(r.Took), total)
			}
		case <-over.C:
			r.Stopped, r.Enough = "time limit reached", true
			return r, nil
		case <-hangs.C:
			r.Took = append(r.Took, fsyncHopeless) // at least
			r.Stopped, r.Enough = fmt.Sprintf("one sync had not finished after %s", fsyncHopeless), true
			return r, nil
		case <-ctx.Done():
			r.Stopped = "interrupted"
			return r, nil
		}
	}
}

// room returns how many bytes this user can still write to the file system of a directory.
func room(dir string) (int64, error) {
	usage, err := disk.Usage(dir)
	if err != nil {
		return 0, err
	}
	return int64(usage.Free), nil
}
