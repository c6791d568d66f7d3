package live

import (
	"context"
	"errors"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/live/etcdexec"
)

// A keyLock is the key in etcd that keeps out runs on other machines.
//
// Under NOSPACE or CORRUPT etcd grants no lease and accepts no put, but it serves
// reads and renews leases: a run that took the key earlier still holds it. Under
// CORRUPT it cannot revoke a lease either, so the key of a killed run stays until
// the alarm is disarmed, and only its lease's TTL shows that the holder is gone.
type keyLock struct {
	a      *Actuator
	holder string
	killed string // a holder on this machine whose key may be taken over
	stale  int64  // a lease that was seen expired; a new leader resets its TTL
	lease  int64  // ours, once the key is taken
}

// newKeyLock makes the lock of a holder. dead is the holder that the lock file still named.
func newKeyLock(a *Actuator, holder, dead string) *keyLock {
	// A killed membership change leaves nothing running in etcd, unlike a defragmentation.
	if a.config.Subject == nil {
		dead = ""
	}
	return &keyLock{a: a, holder: holder, killed: dead}
}

// take takes the key. If etcd rejects writes and no run holds the key, it returns false and no error.
func (k *keyLock) take(ctx context.Context) (bool, error) {
	other, err := k.create(ctx)
	if other != nil && k.abandoned(other) {
		k.revoke(other.Lease)
		other, err = k.create(ctx)
	}
	switch {
	case takesNoWrites(err):
		return false, k.vacant(ctx, err)
	case err != nil:
		return false, fmt.Errorf("lock: %w", err)
	case other != nil:
		return false, heldKey(other, false)
	}
	return true, nil
}

// create writes the key with a new lease, or returns the key that exists.
func (k *keyLock) create(ctx context.Context) (other *mvccpb.KeyValue, err error) {
	var lease int64
	err = k.a.with(ctx, func(ctx context.Context, c *conn) error {
		g, err := pb.NewLeaseClient(c).LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: int64(lockTTL / time.Second)})
		lease = g.GetID()
		return err
	})
	if err != nil {
		return nil, wrapUnlessAlarm("grant a lease", err)
	}
	key := []byte(etcd.LockKey)
	err = k.a.with(ctx, func(ctx context.Context, c *conn) error {
		txn, err := pb.NewKVClient(c).Txn(ctx, &pb.TxnRequest{
			Compare: []*pb.Compare{{Target: pb.Compare_CREATE, Result: pb.Compare_EQUAL, Key: key, TargetUnion: &pb.Compare_CreateRevision{CreateRevision: 0}}},
			Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key, Value: []byte(k.holder), Lease: lease}}}},
			Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: key}}}},
		})
		if err != nil || txn.Succeeded {
			return err
		}
		kvs := txn.Responses[0].GetResponseRange().GetKvs()
		if len(kvs) != 1 {
			return errors.New("it exists, but the response does not name its holder")
		}
		if kvs[0].Lease != lease { // an attempt that timed out may have been applied
			other = kvs[0]
		}
		return nil
	})
	if err != nil || other != nil {
		k.revoke(lease)
		return other, wrapUnlessAlarm("write "+etcd.LockKey, err)
	}
	k.lease = lease
	return nil, nil
}

// wrapUnlessAlarm leaves an alarm's error as it is, since rpctypes does not unwrap.
func wrapUnlessAlarm(doing string, err error) error {
	if err == nil || takesNoWrites(err) {
		return err
	}
	return fmt.Errorf("%s: %w", doing, err)
}

// vacant returns an error unless reads show that no run holds the key. alarm is why it could not be written.
func (k *keyLock) vacant(ctx context.Context, alarm error) error {
	var other *mvccpb.KeyValue
	err := k.a.with(ctx, func(ctx context.Context, c *conn) error {
		got, err := pb.NewKVClient(c).Range(ctx, &pb.RangeRequest{Key: []byte(etcd.LockKey)})
		if other = nil; len(got.GetKvs()) > 0 {
			other = got.Kvs[0]
		}
		return err
	})
	if err == nil && other != nil && other.Lease != 0 {
		err = k.a.with(ctx, func(ctx context.Context, c *conn) error {
			left, err := pb.NewLeaseClient(c).LeaseTimeToLive(ctx, &pb.LeaseTimeToLiveRequest{ID: other.Lease})
			if left.GetTTL() < 0 {
				k.stale = other.Lease
			}
			return err
		})
	}
	switch {
	case err != nil:
		return fmt.Errorf("lock: read %s: %w", etcd.LockKey, err)
	case other == nil || k.abandoned(other):
		return nil
	}
	return heldKey(other, errors.Is(rpctypes.Error(alarm), rpctypes.ErrCorrupt))
}

func (k *keyLock) abandoned(key *mvccpb.KeyValue) bool {
	return key.Lease != 0 && (key.Lease == k.stale || k.killed != "" && string(key.Value) == k.killed)
}

const expiresSoon = "if that run was killed, its lock expires within a minute"

func heldKey(key *mvccpb.KeyValue, corrupt bool) error {
	next := expiresSoon
	switch {
	case key.Lease == 0 && corrupt:
		next = "it has no lease, so ktriage did not write it, and etcd deletes no key under CORRUPT: use the plan's by-hand commands"
	case key.Lease == 0:
		next = "it has no lease and will not expire; to release it: etcdctl del " + etcd.LockKey
	}
	return &heldError{"the key " + etcd.LockKey + " in etcd", string(key.Value) + "; " + next}
}

// revoke deletes a lease and its key. If that fails, the lease expires.
func (k *keyLock) revoke(lease int64) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*brief)
	defer cancel()
	k.a.with(ctx, func(ctx context.Context, c *conn) error {
		_, err := pb.NewLeaseClient(c).LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: lease})
		return err
	})
}

func (k *keyLock) release() { k.revoke(k.lease) }

func (k *keyLock) renew(ctx context.Context) error {
	return k.a.with(ctx, func(ctx context.Context, c *conn) error { return renewLease(ctx, c, k.lease) })
}

// renewLease renews a lease once.
func renewLease(ctx context.Context, c *conn, id int64) error {
	if exec, ok := c.ClientConnInterface.(*etcdexec.Conn); ok {
		err := exec.KeepAlive(ctx, id)
		if errors.Is(rpctypes.Error(err), rpctypes.ErrLeaseNotFound) {
			return errGone
		}
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, err := pb.NewLeaseClient(c).LeaseKeepAlive(ctx)
	if err != nil {
		return err
	}
	if err := s.Send(&pb.LeaseKeepAliveRequest{ID: id}); err != nil {
		return err
	}
	r, err := s.Recv()
	if err != nil {
		return err
	}
	if r.TTL <= 0 {
		return errGone
	}
	return nil
}

// takesNoWrites reports whether an error is of a cluster that refuses all writes.
func takesNoWrites(err error) bool {
	e := rpctypes.Error(err)
	return errors.Is(e, rpctypes.ErrNoSpace) || errors.Is(e, rpctypes.ErrCorrupt)
}

// with calls f with a connection to one member after the other, until one
// answers. While one is being defragmented another has to do.
func (a *Actuator) with(ctx context.Context, f func(context.Context, *conn) error) error {
	within := brief / 3
	if a.config.Exec != nil {
		within = brief // each call starts a process
	}
	var errs []error
	for _, m := range a.present() {
		err := func() error {
			// One that is gone must not use up what the next could answer in.
			ctx, cancel := context.WithTimeout(ctx, within)
			defer cancel()
			c, err := a.member(ctx, m.Name)
			if err != nil {
				return err
			}
			defer c.Close()
			return f(ctx, c)
		}()
		if err == nil || errors.Is(err, errGone) || takesNoWrites(err) {
			return err
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
