package live

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/ktriage/ktriage/remediate"
)

// silence is how long a stream of a snapshot may pause. It has no deadline as a
// whole: it is as long as the database is large.
const silence = time.Minute

// roomFor is how much room a snapshot must find, of the size of the database: the
// disk may be the one that etcd itself writes to.
const roomFor = 1.5

// snapshot streams the database of a member to a file. The member appends the
// hash of what it sent, as etcdctl keeps it: etcdutl wants it there.
func (a *Actuator) snapshot(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	if x.Args[remediate.ArgNodeFile] != "" || a.config.Exec != nil {
		return a.saveOnNode(ctx, x)
	}
	out, err := a.save(ctx, x)
	if err != nil {
		return nil, &remediate.NotDone{Err: err} // there is no file, and no member changed
	}
	return out, nil
}

func (a *Actuator) save(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	path := x.Args[remediate.ArgFile]
	if path == "" {
		return nil, errors.New("no file to save the snapshot to")
	}
	if earlier, err := savedEarlier(x); earlier != nil || err != nil {
		return earlier, err
	}
	c, err := a.member(ctx, x.Target.Name)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	if err := checkRoom(path, c.status.DbSize); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stream, err := pb.NewMaintenanceClient(c).Snapshot(ctx, &pb.SnapshotRequest{})
	if err != nil {
		return nil, fmt.Errorf("snapshot of %s: %w", x.Target.Name, err)
	}
	watch := time.AfterFunc(silence, func() { cancel(fmt.Errorf("no data received for %s", silence)) })
	defer watch.Stop()
	file, err := saveStream(path, os.Link, func() ([]byte, error) {
		watch.Reset(silence)
		r, err := stream.Recv()
		if err != nil {
			if cause := context.Cause(ctx); cause != nil {
				err = cause
			}
			return nil, err
		}
		return r.Blob, nil
	})
	if err != nil {
		return nil, fmt.Errorf("snapshot of %s: %w", x.Target.Name, err)
	}
	out := file.outcome(path)
	out["revision"] = strconv.FormatInt(c.status.Header.Revision, 10) + " or later"
	return out, nil
}

// savedEarlier returns the outcome of a resumed step that had saved its file, or nil. It refuses any other file of that name.
func savedEarlier(x remediate.Action) (remediate.Outcome, error) {
	path := x.Args[remediate.ArgFile]
	info, err := os.Lstat(path)
	if err != nil {
		return nil, nil
	}
	since, err := time.Parse(time.RFC3339Nano, x.Args[remediate.ArgKeepSince])
	if err == nil && info.ModTime().After(since) {
		if file, err := verifyFile(path); err == nil {
			return file.outcome(path), nil
		}
	}
	return nil, fmt.Errorf("%s already exists and will not be overwritten", path)
}

func checkRoom(path string, database int64) error {
	switch free, err := room(filepath.Dir(path)); {
	case err != nil:
		return fmt.Errorf("read the free space of %s: %w", filepath.Dir(path), err)
	case float64(free) < roomFor*float64(database):
		return fmt.Errorf("%s has room for %d bytes, the database has %d: a full disk can stop etcd, too", filepath.Dir(path), free, database)
	}
	return nil
}
