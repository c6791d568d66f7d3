package live

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate"
)

// A Lock keeps other runs out: those of this machine by a file, those of others
// by a key in etcd that is bound to a lease, and by a Lease in Kubernetes for
// those who look there. Every lock that can be had is taken; one that another
// holds stops the run.
type Lock struct {
	kinds []string
	dead  string // the holder that the lock file still named: it was killed
	file  *os.File
	stop  context.CancelFunc
	wait  sync.WaitGroup

	free []func()

	pending func() error // tries again to take the key in etcd; nil unless an alarm prevented it

	mu      sync.Mutex
	renewed []time.Time // of each lock that expires
	lost    error
}

// How long a lock outlives its holder, and how often it is renewed. A run that
// could not renew for lockTTL less a margin stops between steps.
const (
	lockTTL   = 60 * time.Second
	lockRenew = 10 * time.Second
)

// A held lock is one that another run has.
type heldError struct{ what, by string }

func (e *heldError) Error() string {
	return fmt.Sprintf("another run is in progress: %s is held by %s", e.what, e.by)
}

// A KubeLock takes a Lease in Kubernetes; nil if there is no Kubernetes.
type KubeLock interface {
	// Acquire takes the lease. It returns ErrHeld's holder if another has it.
	Acquire(ctx context.Context, holder string, ttl time.Duration) (heldBy string, err error)
	Renew(ctx context.Context, holder string) error
	Release(ctx context.Context, holder string) error
}

// Acquire takes the locks. Under NOSPACE or CORRUPT the key in etcd cannot be
// written, so a role in etcd takes its place. Each call of Held reads the key, and
// takes it once the alarm is disarmed.
func (a *Actuator) Acquire(ctx context.Context, dir, holder string, kube KubeLock) (*Lock, error) {
	l := &Lock{}
	if err := l.takeFile(dir, a.config.State.ClusterID, holder); err != nil {
		return nil, err
	}
	ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	if err := l.takeShared(ctx, a, holder, kube); err != nil {
		l.Release()
		return nil, err
	}
	return l, nil
}

// takeShared takes the locks that other machines see.
func (l *Lock) takeShared(ctx context.Context, a *Actuator, holder string, kube KubeLock) error {
	hasEtcd := len(a.config.State.Members) > 0
	if hasEtcd {
		c, err := a.any(ctx)
		if err != nil {
			return fmt.Errorf("lock: %w", err)
		}
		c.Close()
		if err := l.takeKey(ctx, newKeyLock(a, holder, l.dead), nil); err != nil {
			return err
		}
	}
	switch {
	case kube != nil:
		return l.takeKube(ctx, kube, holder, !hasEtcd)
	case !hasEtcd:
		return errors.New("lock: there is no kubeconfig")
	}
	return nil
}

// LockFor takes the locks that a plan needs, and none that could fail in the
// very situation that the plan is for.
func (a *Actuator) LockFor(ctx context.Context, p *remediate.Plan, dir, holder string) (*Lock, error) {
	if p.Recipe != remediate.SaveSnapshot.ID { // a snapshot only reads, and must work without quorum
		var kube KubeLock
		if a.config.Kube != nil && p.NeedsKubernetes() {
			kube = a.config.Kube
		} else if a.config.Kube != nil {
			kube = optionalLease{a.config.Kube}
		}
		l, err := a.Acquire(ctx, dir, holder, kube)
		// These plans change an object only if it matches its saved copy, so two runs cannot harm each other.
		isBlockedBySymptom := (p.RunsUnderNoSpace() && isStorageFull(err)) || (p.RunsUnderFailingWebhook() && isWebhookFailure(err))
		if !isBlockedBySymptom {
			return l, err
		}
	}
	l := &Lock{}
	if err := l.takeFile(dir, a.config.State.ClusterID, holder); err != nil {
		return nil, err
	}
	return l, nil
}

// An optionalLease is the Lease of a plan that goes on if the API server stops answering.
type optionalLease struct{ KubeLock }

func (o optionalLease) Acquire(ctx context.Context, holder string, ttl time.Duration) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, brief)
	defer cancel()
	return o.KubeLock.Acquire(ctx, holder, ttl)
}

func (o optionalLease) Renew(ctx context.Context, holder string) error {
	ctx, cancel := context.WithTimeout(ctx, brief)
	defer cancel()
	o.KubeLock.Renew(ctx, holder) // the lock in etcd remains
	return nil
}

func (o optionalLease) Release(ctx context.Context, holder string) error {
	ctx, cancel := context.WithTimeout(ctx, brief)
	defer cancel()
	return o.KubeLock.Release(ctx, holder)
}

// isStorageFull reports whether the API server passed on etcd's NOSPACE error.
func isStorageFull(err error) bool {
	var r *refusal
	return errors.As(err, &r) && strings.Contains(r.text, rpctypes.ErrNoSpace.Error())
}

// isWebhookFailure reports whether the API server could not call an admission webhook. A webhook's denial reads differently.
func isWebhookFailure(err error) bool {
	var r *refusal
	return errors.As(err, &r) && strings.Contains(r.text, "failed calling webhook")
}

// Kinds tells which locks were taken.
func (l *Lock) Kinds() string { return strings.Join(l.kinds, ", ") }

func (l *Lock) takeFile(dir, cluster, holder string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("lock: %w", err)
	}
	path := filepath.Join(dir, "lock-"+cluster)
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return fmt.Errorf("lock: %w", err)
	}
	locked := journal.TryLock(f, true)
	text := make([]byte, 256)
	n, _ := f.Read(text)
	by := strings.TrimSpace(string(text[:n]))
	if !locked {
		f.Close()
		return &heldError{path, by}
	}
	l.file, l.dead = f, by
	if err := f.Truncate(0); err == nil {
		f.WriteAt([]byte(holder+"\n"), 0) // for who finds it locked; the lock does not depend on it
	}
	l.kinds = append(l.kinds, "file "+path)
	return nil
}

// takeKey takes the key in etcd. While an alarm prevents that, it holds a role and leaves the key to Held.
// role is nil at the first call.
func (l *Lock) takeKey(ctx context.Context, k *keyLock, role *roleLock) error {
	taken, err := k.take(ctx)
	switch {
	case err != nil:
		return err
	case taken:
		l.pending = nil
		l.hold(ctx, "etcd key "+etcd.LockKey, k.renew, k.release)
		if role == nil { // a killed run's role outlasts the alarm, and is in the snapshots that it saved
			l.free = append(l.free, l.newRole(k).release)
		}
		return nil
	case role == nil:
		role = l.newRole(k)
		l.pending = func() error { return l.takeKey(ctx, k, role) }
		// A renewal fails while the only member is defragmented. That loses nothing, since Held takes the role again.
		l.hold(ctx, "etcd role "+rolePrefix, func(ctx context.Context) error { role.take(ctx); return nil }, role.release)
	}
	return role.take(ctx)
}

func (l *Lock) newRole(k *keyLock) *roleLock {
	return &roleLock{a: k.a, holder: k.holder, killed: l.dead}
}

// errGone is why a lock cannot be renewed: it ran out, and may be another's.
var errGone = errors.New("the lock ran out")

func (l *Lock) takeKube(ctx context.Context, kube KubeLock, holder string, needed bool) error {
	by, err := kube.Acquire(ctx, holder, lockTTL)
	_, isRecovery := kube.(optionalLease)
	isOfKilledRun := isRecovery && by == l.dead           // a recovery does not wait for it to expire
	isOfEarlierStep := strings.HasPrefix(holder, by+", ") // an edit could not give it back while the API server restarted
	if by != "" && (isOfKilledRun || isOfEarlierStep) {
		if err = kube.Release(ctx, by); err == nil || errors.Is(err, errGone) {
			by, err = kube.Acquire(ctx, holder, lockTTL)
		} else {
			by = "" // under NOSPACE it can be neither released nor taken
		}
	}
	switch {
	case by != "":
		return &heldError{"the Lease kube-system/" + LeaseName, by}
	case err != nil && needed:
		return fmt.Errorf("lock: take the Lease kube-system/%s: %w", LeaseName, err)
	case err != nil:
		return nil // the API server cannot write, or we may not: the key in etcd has to do
	}
	l.hold(ctx, "Lease kube-system/"+LeaseName, func(ctx context.Context) error { return kube.Renew(ctx, holder) }, func() {
		ctx, cancel := context.WithTimeout(context.Background(), brief)
		defer cancel()
		kube.Release(ctx, holder) // else it runs out
	})
	return nil
}

// LeaseName is the Lease in kube-system that a run takes.
const LeaseName = "ktriage"

// hold renews a lock that was just taken, until Release. One whose renewal fails for
// a while, as it may during a step, is not lost before it has expired.
func (l *Lock) hold(ctx context.Context, kind string, renew func(context.Context) error, release func()) {
	l.kinds, l.free = append(l.kinds, kind), append(l.free, release)
	l.mu.Lock()
	i := len(l.renewed)
	l.renewed = append(l.renewed, time.Now())
	l.mu.Unlock()
	l.wait.Go(func() {
		for (Clock{}).Sleep(ctx, lockRenew) == nil {
			err := renew(ctx)
			l.mu.Lock()
			if err == nil {
				l.renewed[i] = time.Now()
			} else if errors.Is(err, errGone) {
				l.lost = err
			}
			l.mu.Unlock()
		}
	})
}

// Held returns an error if the locks may have run out, or if another run has taken
// the key or the role in etcd while an alarm kept this one from taking the key.
func (l *Lock) Held() error {
	if l.pending != nil {
		if err := l.pending(); err != nil {
			return err
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lost != nil {
		return fmt.Errorf("the lock is lost: %w", l.lost)
	}
	for _, at := range l.renewed {
		if ago := time.Since(at); ago > lockTTL-2*lockRenew {
			return fmt.Errorf("the lock may be lost: it could not be renewed for %s", ago.Round(time.Second))
		}
	}
	return nil
}

// Release gives the locks back.
func (l *Lock) Release() {
	if l.stop != nil {
		l.stop()
		l.wait.Wait()
	}
	for _, f := range l.free {
		f()
	}
	if l.file != nil {
		l.file.Truncate(0) // the lock ends with the file; its name stays, for others wait on that very file
		l.file.Close()
	}
}

var _ remediate.Lock = (*Lock)(nil)
