// Package gate decides whether a change may start. It identifies the cluster behind a kubeconfig or a node, reads the halt
// switch, and holds the Lease that keeps other operators out. Recipes obey the same switch and take the same Lease.
package gate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/live"
)

// A Gate belongs to one run of ktriage. The steps of a plan share it, so the Lease stays held between them.
type Gate struct {
	Agent string
	// Holder names the run in the Lease, as USER@HOST pid N.
	Holder string
	// IsFarEnd says that Holder is the near end of --ssh, which may have the Lease already.
	IsFarEnd bool
	// Note tells the user that a halt was passed.
	Note func(format string, args ...any)
	// IsWaived says that the operator has chosen to go on after a [Forbidden].
	IsWaived bool

	silent sync.Map // when each server last failed to answer in time
	held   *API
	stop   func() // ends the renewals
}

const (
	leaseDuration = time.Minute
	renewEvery    = 10 * time.Second
)

// Lock takes the Lease, or checks that the run still has it. It fails if another run has it, or with a [Forbidden].
// Any other failure stops nothing, because a full etcd or a failing webhook may be the fault to repair. Nor does a denial
// stop the edit of an object: a policy that denies every write may be its subject, and its resourceVersion keeps others out.
func (a *API) Lock(ctx context.Context) error {
	if a == nil || a.isSilent() {
		return nil
	}
	g := a.gate
	var holder string
	err := a.askBriefly(ctx, func(ctx context.Context) (err error) {
		if holder, err = a.kube.Acquire(ctx, g.Holder, leaseDuration); g.hasEnded(holder) {
			_ = a.kube.Release(ctx, holder) // if that fails, Acquire names the holder again
			holder, err = a.kube.Acquire(ctx, g.Holder, leaseDuration)
		}
		return err
	})
	switch {
	case holder != "" && holder != g.Holder:
		refusal := fmt.Errorf("another run is in progress: the Lease kube-system/%s is held by %s", live.LeaseName, holder)
		return usererr.Hint(refusal, "wait until it has ended; the Lease of a killed run expires after a minute")
	case holder != "" && g.IsFarEnd, g.held != nil:
	case err == nil || errors.Is(err, context.DeadlineExceeded): // a write that has timed out may still take effect
		g.hold(ctx, a)
	case !a.IsNeeded && a.isForbiddenOnPurpose(ctx, err):
		return &Forbidden{Unknown: "whether another repair is running", Permission: "get, create and update the Lease kube-system/" + live.LeaseName, Err: err}
	}
	return nil
}

// hasEnded reports whether a holder was an earlier run of this user on this machine, whose process is gone.
func (g *Gate) hasEnded(holder string) bool {
	machine, _, _ := strings.Cut(g.Holder, " pid ")
	number, isLocal := strings.CutPrefix(holder, machine+" pid ")
	pid, err := strconv.Atoi(number)
	if !isLocal || err != nil || g.IsFarEnd {
		return false
	}
	process, err := os.FindProcess(pid)
	return err != nil || errors.Is(process.Signal(syscall.Signal(0)), os.ErrProcessDone)
}

func (g *Gate) hold(ctx context.Context, a *API) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var renewals sync.WaitGroup
	renewals.Go(func() {
		for (live.Clock{}).Sleep(ctx, renewEvery) == nil {
			_ = a.kube.Renew(ctx, g.Holder) // an edit may restart the API server; the next Lock finds out if the Lease is lost
		}
	})
	g.held = a
	g.stop = func() {
		cancel()
		renewals.Wait()
	}
}

// Unlock gives the Lease back, if the run has it. The gate may be nil.
func (g *Gate) Unlock() {
	if g == nil || g.held == nil {
		return
	}
	g.stop()
	// If this fails, the Lease expires.
	_ = g.held.askBriefly(context.Background(), func(ctx context.Context) error { return g.held.kube.Release(ctx, g.Holder) })
	g.held = nil
}
