package objectedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/remediate/txn"
)

// settle is how long all must stay well, unless [Edit.holdTime] knows better. It catches a late crash, and an owner that
// puts the old content back, while the edit can still be rolled back. The other times derive from it. Tests shorten it.
var settle = 10 * time.Second

// failedTrials is how many trials in a row must fail before the timeout to end an edit. One can fail on a busy node.
const failedTrials = 2

var errReverted = errors.New("the change did not hold: something has changed the object again")

// A verification follows a write from one sample to the next.
type verification struct {
	*Edit
	direction txn.Direction
	start     time.Time

	last        progress
	seen        signs
	worse       error // of the signs
	lastProblem error
	mostReady   int
	// hasWavered says that there was other trouble than the wait for new pods, or that a complete rollout did not last.
	hasWavered bool
	// isTrialFinal says that the last trial of Services and DNS began after all had settled, and found no failure.
	isTrialFinal bool

	sampled   time.Time // when the last sample began
	troubled  time.Time // the last sample with any trouble, or when the first one without it began
	calm      time.Time // the last one without worse signs
	advanced  time.Time // the last one with a new ready pod
	unblocked time.Time // the last one without an obstacle
	observed  time.Time // when the signs were last taken
	tried     time.Time // when the last trial ended
}

// Verify implements [txn.Target].
func (e *Edit) Verify(ctx context.Context, d txn.Direction) error {
	if e.Objects[0].Released {
		return e.verifyReleased(ctx)
	}
	if n := e.network; n != nil {
		n.last, n.failure, n.failures = trial{}, nil, 0
	}
	now := time.Now()
	v := &verification{
		Edit: e, direction: d, last: progress{err: errors.New("the API server has not answered")},
		start: now, troubled: now, calm: now, advanced: now, unblocked: now, tried: now,
	}
	for {
		if v.sample(ctx) {
			if isDecided, verdict := v.decide(ctx); isDecided {
				return verdict
			}
		}
		select {
		case <-ctx.Done():
			return v.verdictAtTimeout()
		case <-time.After(v.pause()):
		}
	}
}

// sample reports false if its requests were cut short.
func (v *verification) sample(ctx context.Context) bool {
	began, wasTroubled := time.Now(), !v.sampled.IsZero() && (v.last.err != nil || v.worse != nil)
	p := v.check(ctx, v.direction)
	_, _ = v.watchData(ctx) // Hold looks again, and reports the error
	seen, areSignsDue := v.seen, v.areSignsDue(p)
	if areSignsDue {
		seen = v.observe(ctx, v.Objects[0], false)
	}
	if ctx.Err() != nil {
		return false
	}
	now := time.Now()
	if areSignsDue {
		v.seen, v.worse, v.observed = seen, seen.worse(v.expected), now
	}
	hasRelapsed := v.last.complete && !p.complete
	hasOtherError := p.err != nil && v.rollout == nil
	v.hasWavered = v.hasWavered || v.worse != nil || hasRelapsed || hasOtherError
	if v.last = p; p.ready > v.mostReady {
		v.mostReady, v.advanced = p.ready, now
	}
	if p.err != nil || v.worse != nil {
		v.troubled, v.lastProblem = now, cmp.Or(p.err, v.worse)
	} else if wasTroubled {
		v.troubled = began
	}
	v.sampled = began
	if v.worse == nil || p.waiting != "" { // a rollout may interrupt what its pods serve
		v.calm = now
	}
	if p.obstacle == nil {
		v.unblocked = now
	}
	return true
}

// areSignsDue saves a dozen requests in a sample that only waits for a rollout. Every other sample can decide.
func (v *verification) areSignsDue(p progress) bool {
	switch {
	case p.err == nil || p.waiting == "":
		return true
	case p.ready == 0 && v.mostReady == 0:
		return false
	}
	return time.Since(v.observed) >= settle/5
}

// hold returns how long all must stay well.
func (v *verification) hold() time.Duration {
	hasRestarted := func(p *corev1.Pod) bool { return !v.rollout.pods[p.UID] && hasRestartedContainer(p) }
	if v.direction == txn.Back || v.hasWavered || slices.ContainsFunc(v.last.pods, hasRestarted) {
		return settle
	}
	return v.holdTime()
}

// hasHeld reports whether the samples without trouble span the hold. One slow sample does not.
func (v *verification) hasHeld() bool { return v.sampled.Sub(v.troubled) >= v.hold() }

// pause returns the time until the next sample. It is short while the first pods start, and ends with the hold.
func (v *verification) pause() time.Duration {
	shortest, longest := settle/20, settle/5
	holdLeft := v.hold() - time.Since(v.troubled)
	switch {
	case v.last.err != nil && v.last.waiting != "":
		return min(max(time.Since(v.start)/10, shortest), longest)
	case v.last.err != nil || v.last.waiting != "":
		return min(max(time.Since(v.start)/3, shortest), longest)
	case !v.hasHeld():
		return min(max(holdLeft, 0), longest)
	}
	return longest
}

// decide may run a trial of Services and DNS.
func (v *verification) decide(ctx context.Context) (isDecided bool, verdict error) {
	p, n, isForward := v.last, v.network, v.direction == txn.Forward
	isWell := p.err == nil && v.worse == nil
	hasHeld := p.waiting == "" && v.hasHeld()
	hasStalled := min(time.Since(v.troubled), time.Since(v.advanced)) >= 3*settle
	isLoaded := time.Since(v.start) >= v.reloadDelay() || (!isForward && !v.finished)
	isFinal := isWell && (hasHeld || hasStalled) && isLoaded
	v.isTrialFinal = v.isTrialFinal && isFinal
	// Earlier trials stop a harmful rollout before it has reached every node.
	isInEffect := v.worse == nil && (p.err == nil || p.ready > 0)
	switch {
	case errors.Is(p.err, errReverted):
		return true, p.err
	case p.obstacle != nil && time.Since(v.unblocked) >= p.obstacle.patience:
		return true, &txn.Blocked{Obstacle: p.obstacle.clause}
	case isForward && v.worse != nil && time.Since(v.calm) >= 2*settle:
		return true, v.worse
	case isFinal && (n == nil || v.isTrialFinal):
		return true, v.accept(v.direction, p, v.seen)
	case n == nil || !isInEffect:
	case isFinal || n.failure != nil || time.Since(v.tried) >= 3*settle:
		if v.exercise(ctx, p); isForward && n.failures >= failedTrials {
			return true, n.failure
		}
		v.tried, v.calm, v.isTrialFinal = time.Now(), time.Now(), isFinal && n.failure == nil
	}
	return false, nil
}

func (v *verification) verdictAtTimeout() error {
	last, n := v.last, v.network
	if n != nil && n.failure != nil {
		return n.failure
	}
	keepsItsPods := v.mostReady > 0 && last.ready == v.mostReady
	hasAdvancedLately := time.Since(v.advanced) < time.Since(v.start)/3
	if v.worse == nil && last.waiting != "" && keepsItsPods && hasAdvancedLately {
		last.waiting = "the rollout is still advancing; kubectl rollout status follows the rest"
		return v.accept(v.direction, last, v.seen)
	}
	if err := cmp.Or(last.err, v.worse); err != nil {
		return err
	}
	// One good sample proves nothing: a pod in a crash loop is ready for moments.
	reason := cmp.Or(last.waiting, fmt.Sprintf("--timeout passed before it had stayed healthy for %s", v.hold()))
	if n != nil && last.waiting == "" {
		reason = "--timeout passed before the tests of Services and DNS had ended"
	}
	if v.lastProblem != nil {
		reason += "; the last problem was: " + v.lastProblem.Error()
	}
	return &txn.NotVerified{Reasons: []string{reason}}
}

// accept keeps a write after which nothing got worse. It counts as verified only if what it changed was seen to work.
func (e *Edit) accept(d txn.Direction, p progress, seen signs) error {
	var reasons []string
	if p.waiting != "" {
		reasons = []string{p.waiting}
	} else if e.network != nil {
		reasons = e.unproven(d)
	}
	if e.keptFields != nil {
		reasons = append(reasons, "the next helm upgrade may need --force-conflicts, because Helm did not get its fields back: "+e.keptFields.Error())
	}
	switch fields := e.Objects[0].uncertainFields(); {
	case len(reasons) > 0:
	case d == txn.Forward && !e.Objects[0].onlyPauses():
		if reason := cmp.Or(e.doubt, e.notExercised(p, seen)); reason != "" {
			return &txn.NotVerified{Reasons: []string{reason}, IsOnlyUntested: e.doubt == ""}
		}
	case len(fields) > 0:
		reasons = []string{"the text of " + checks.List(fields, 3) + " is back, but effects of the edit may remain"}
	}
	if len(reasons) > 0 {
		return &txn.NotVerified{Reasons: reasons}
	}
	return nil
}

// check looks at the edited objects themselves.
func (e *Edit) check(ctx context.Context, d txn.Direction) progress {
	var now document
	for _, x := range e.Objects {
		var err error
		if now, err = e.get(ctx, x.Path); err != nil {
			return progress{err: fmt.Errorf("read the object: %w", err)}
		}
		if from, to := x.ends(d); !holds(bare(now), from, to) && d == txn.Forward {
			return progress{err: errReverted}
		}
	}
	w := workloadOf(now)
	switch {
	case e.last().onlyPauses():
		return progress{}
	case w == nil:
		phase, _, _ := unstructured.NestedString(now, "status", "phase")
		claim, _, _ := unstructured.NestedString(now, "spec", "claimRef", "name")
		if isReserved := phase == "Available" && claim != ""; isReserved && d == txn.Forward { // the controller looks at claims every 15s
			return progress{waiting: "the claim " + claim + " has not bound the volume"}
		}
		return progress{bound: phase == "Bound"}
	case w.Status.ObservedGeneration < w.Metadata.Generation:
		return progress{err: errors.New("its controller has not observed the change")}
	case d == txn.Forward && e.rollout != nil:
		return e.follow(ctx, e.rollout, w)
	}
	deleted, err := e.unstick(ctx, w, e.withdrawn)
	if len(deleted) > 0 {
		e.note("edit %s: deleted %s, which had the withdrawn template and was not ready", e.Entry.ID, checks.List(deleted, 3))
	}
	if want := min(e.floor, w.desired()); w.available() < want && err == nil {
		err = fmt.Errorf("%d replicas are available, and %d were before the edit", w.available(), want)
	}
	p := progress{err: err, ready: min(w.updated(), w.available())}
	if err == nil && !w.complete() { // the available pods may be those that were to be replaced
		p.waiting = fmt.Sprintf("the rollout is incomplete: %d of %d replicas are updated, with %d of %d pods available", w.updated(), w.desired(), w.available(), w.existing())
	}
	return p
}
