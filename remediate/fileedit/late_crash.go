package fileedit

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/txn"
)

// lateCrashHold is how long everything must stay healthy after a restart. It catches a late crash while the edit can
// still be rolled back, and before it reaches the next replica or etcd member. For example, a leader that cannot renew
// its Lease exits after 10 seconds. The slow exercises run meanwhile.
const lateCrashHold = 10 * time.Second

// These divide lateCrashHold.
const (
	// shortHoldDivisor leaves 2 seconds, for a program that opens its health port before it rejects its configuration.
	shortHoldDivisor = 5
	// viewsPerHold limits the requests of a hold. A restart between two views still shows as another process.
	viewsPerHold = 10
)

// An earlyRun has the exercises that run during the hold. Its methods accept nil.
type earlyRun struct {
	names  []exercise.Name
	cancel context.CancelFunc
	ended  chan struct{}
	passed []exercise.Name // once it has ended

	// mayEndHold says that the rest of the hold is needless once all have passed.
	mayEndHold  bool
	isAbandoned bool
}

// startExercises begins an earlyRun on the processes that have just become healthy.
func (w *healthWatch) startExercises(ctx context.Context) {
	w.early.wait() // the session serves one run at a time
	w.early = nil
	if !w.want.isExercised || w.direction != txn.Forward || w.isUndo {
		return
	}
	plan := w.exercisePlan(txn.Forward)
	run := &earlyRun{names: plan.Slow(), ended: make(chan struct{})}
	if len(plan.Required) > 0 && len(w.exited) == 0 && w.needsNoLongHold() {
		run.names, run.mayEndHold = plan.Required, true
	}
	// The test objects are deleted through this node's API server, so its late crash would leave them behind.
	isAPIServer := func(name string) bool { return w.before.role(name) == host.APIServer }
	if len(run.names) == 0 || (!run.mayEndHold && slices.ContainsFunc(w.kind.readers(w.before), isAPIServer)) {
		return
	}
	if w.want.onHealthy != nil {
		w.want.onHealthy()
	}
	target, since := w.exerciseTarget(ctx, txn.Forward, w.view), w.since
	ctx, run.cancel = context.WithCancel(ctx)
	w.early = run
	go func() {
		defer close(run.ended)
		defer run.cancel()
		run.passed = w.session.TryEarly(ctx, target, run.names, since, since.Add(w.node.steady))
	}()
}

// abandon discards a run whose processes have not stayed healthy.
func (r *earlyRun) abandon() {
	if r != nil {
		r.isAbandoned = true
		r.cancel()
	}
}

// wait returns the exercises that have passed, once the run has ended.
func (r *earlyRun) wait() []exercise.Name {
	if r == nil {
		return nil
	}
	if <-r.ended; r.isAbandoned {
		return nil
	}
	return r.passed
}

func (r *earlyRun) endsHold() bool {
	if r == nil || !r.mayEndHold {
		return false
	}
	select {
	case <-r.ended:
		passed := r.wait()
		return !slices.ContainsFunc(r.names, func(name exercise.Name) bool { return !slices.Contains(passed, name) })
	default:
		return false
	}
}

func (w *healthWatch) isHoldOver() bool {
	held := time.Since(w.since)
	return held >= w.node.steady || (held >= w.node.steady/shortHoldDivisor && w.early.endsHold())
}

// needsNoLongHold reports whether a late crash would cost no more than the fault that is being repaired.
// A program that ran out of memory may do so again while it fills its caches, which no exercise shows.
func (e *Edit) needsNoLongHold() bool {
	isStaticPod := func(name string) bool { return e.before[name].pod != nil }
	wasOOMKilled := func(name string) bool { return e.before[name].wasOOMKilled }
	readers := e.kind.readers(e.before)
	mayPrecedeWorkingReplica := slices.ContainsFunc(readers, isStaticPod) && e.node.HasSuccessor && !e.node.isTogether()
	return e.isRepairBeforeProof() && !mayPrecedeWorkingReplica && !slices.ContainsFunc(readers, wasOOMKilled)
}

// isRepairBeforeProof reports whether a plan's proof follows, and the edit restarts nothing that worked or keeps data.
func (e *Edit) isRepairBeforeProof() bool {
	return e.node.PrecedesProof && !e.isUndo && e.wasSurelyDown() && !e.mayLoseData()
}
