package objectedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/remediate/txn"
)

// settle is how long all must stay well. It lets every API server load a changed admission configuration, and a
// container without a readiness probe crash. Tests shorten it.
var settle = 10 * time.Second

// failedTrials is how many trials in a row must fail before the timeout to end an edit. One can fail on a busy node.
const failedTrials = 2

var errReverted = errors.New("the change did not hold: something has changed the object again")

// Verify implements [txn.Target].
func (e *Edit) Verify(ctx context.Context, d txn.Direction) error {
	if e.Objects[0].Released {
		return e.verifyReleased(ctx)
	}
	var (
		start                = time.Now()
		well, calm, advanced = start, start, start // the last time with any trouble, without worse signs, with a new ready pod
		last                 = progress{err: errors.New("the API server has not answered")}
		worse, lastProblem   error
		seen                 signs
		most                 int
		unblocked            = start // the last time without an obstacle
		tried                = start // when the last trial of Services and DNS ended
		isTrialFinal         bool    // it began after all had settled, and found no failure
	)
	n := e.network
	if n != nil {
		n.last, n.failure, n.failures = trial{}, nil, 0
	}
	var verdict error
	sample := func(ctx context.Context) (isDecided bool, _ error) {
		p := e.check(ctx, d)
		_, _ = e.watchData(ctx) // Hold looks again, and reports the error
		current := e.observe(ctx, e.Objects[0], false)
		if ctx.Err() != nil {
			return false, nil // these requests were cut short
		}
		now := time.Now()
		if last, seen, worse = p, current, current.worse(e.expected); p.ready > most {
			most, advanced = p.ready, now
		}
		if p.err != nil || worse != nil {
			well, lastProblem = now, cmp.Or(p.err, worse)
		}
		if worse == nil || p.waiting != "" { // a rollout may interrupt what its pods serve
			calm = now
		}
		if p.obstacle == nil {
			unblocked = now
		}
		hold := settle
		if lastProblem == nil && d == txn.Forward {
			hold = e.holdTime()
		}
		isSettled := (p.waiting == "" && now.Sub(well) >= hold) || min(now.Sub(well), now.Sub(advanced)) >= 3*settle
		isLoaded := now.Sub(start) >= e.reloadDelay() || (d == txn.Back && !e.finished)
		isFinal := isSettled && isLoaded
		isTrialFinal = isTrialFinal && isFinal
		// Earlier trials stop a harmful rollout before it has reached every node.
		isInEffect := worse == nil && (p.err == nil || p.ready > 0)
		isTrialDue := n != nil && isInEffect && (isFinal || n.failure != nil || now.Sub(tried) >= 3*settle)
		switch {
		case errors.Is(p.err, errReverted):
			verdict = p.err
			return true, nil
		case p.obstacle != nil && now.Sub(unblocked) >= p.obstacle.patience:
			verdict = &txn.Blocked{Obstacle: p.obstacle.clause}
			return true, nil
		case now.Sub(calm) >= 2*settle && d == txn.Forward:
			verdict = worse
			return true, nil
		case isFinal && (n == nil || isTrialFinal):
			verdict = e.accept(d, last, seen)
			return true, nil
		case isTrialDue:
			if e.exercise(ctx, p); n.failures >= failedTrials && d == txn.Forward {
				verdict = n.failure
				return true, nil
			}
			tried, calm, isTrialFinal = time.Now(), time.Now(), isFinal && n.failure == nil
		}
		return false, nil
	}
	const immediate, sliding = true, true
	err := wait.Backoff{Duration: min(max(e.holdTime(), settle/10), settle/5)}.DelayFunc().Until(ctx, immediate, sliding, sample)
	if !wait.Interrupted(err) {
		return verdict
	}
	if n != nil && n.failure != nil {
		return n.failure
	}
	if worse == nil && most > 0 && last.ready == most && time.Since(advanced) < time.Since(start)/3 && last.waiting != "" {
		last.waiting = "the rollout is still advancing; kubectl rollout status follows the rest"
		return e.accept(d, last, seen)
	}
	if err := cmp.Or(last.err, worse); err != nil {
		return err
	}
	// One good sample proves nothing: a pod in a crash loop is ready for moments.
	reason := cmp.Or(last.waiting, fmt.Sprintf("--timeout passed before it had stayed healthy for %s", settle))
	if n != nil && last.waiting == "" {
		reason = "--timeout passed before the tests of Services and DNS had ended"
	}
	if lastProblem != nil {
		reason += "; the last problem was: " + lastProblem.Error()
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
