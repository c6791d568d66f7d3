package objectedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/maintain/txn"
)

// settle is how long all must stay well. It lets every API server load a changed admission configuration, and a
// container without a readiness probe crash. Tests shorten it.
var settle = 10 * time.Second

var errReverted = errors.New("the change did not hold: something has changed the object again")

// Verify implements [txn.Target].
func (e *Edit) Verify(ctx context.Context, d txn.Direction) error {
	var (
		start                = time.Now()
		well, calm, advanced = start, start, start // the last time with any trouble, without worse signs, with a new ready pod
		last                 = progress{err: errors.New("the API server has not answered")}
		worse, lastProblem   error
		seen                 signs
		most                 int
	)
	for ctx.Err() == nil {
		p := e.check(ctx, d)
		_, _ = e.watchData(ctx) // Hold looks again, and reports the error
		current := e.observe(ctx, e.Objects[0], false)
		if ctx.Err() != nil {
			break // these requests were cut short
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
		switch {
		case errors.Is(p.err, errReverted):
			return p.err
		case now.Sub(calm) >= 2*settle && d == txn.Forward:
			return worse
		case p.waiting == "" && now.Sub(well) >= settle, min(now.Sub(well), now.Sub(advanced)) >= 3*settle:
			return e.accept(d, last, seen)
		}
		select {
		case <-ctx.Done():
		case <-time.After(settle / 5):
		}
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
	if lastProblem != nil {
		reason += "; the last problem was: " + lastProblem.Error()
	}
	return &txn.NotVerified{Reasons: []string{reason}}
}

// accept keeps a write after which nothing got worse. It counts as verified only if what it changed was seen to work.
func (e *Edit) accept(d txn.Direction, p progress, seen signs) error {
	x, reason := e.Objects[0], p.waiting
	if d == txn.Forward {
		reason = cmp.Or(reason, x.notExercised(p, seen))
	} else if fields := x.uncertainFields(); len(fields) > 0 && reason == "" {
		reason = "the text of " + checks.List(fields, 3) + " is back, but effects of the edit may remain"
	}
	if reason != "" {
		return &txn.NotVerified{Reasons: []string{reason}}
	}
	return nil
}

// notExercised says what of an edit was not seen to work, or returns "". The signs sample only a few requests, so they
// can show that an edit of admission, RBAC or a ConfigMap is wrong, but not that it is right.
func (x *object) notExercised(p progress, seen signs) string {
	const prefix = "nothing was seen to get worse, but ktriage has not exercised what depends on "
	if x.Before == nil || x.After == nil {
		return prefix + "this " + meta(x.either()).GetKind()
	}
	var exercised []string
	if p.complete {
		exercised = append(exercised, "spec.replicas")
	}
	if p.complete && p.ready > 0 {
		exercised = append(exercised, "spec.template", "spec.paused", "spec.strategy", "spec.updateStrategy", "spec.minReadySeconds")
	}
	if err, known := seen["APIService "+meta(x.After).GetName()]; known && err == nil && kindOf(x.After) == "APIService.apiregistration.k8s.io" {
		exercised = append(exercised, "spec.service") // its availability check does not verify the caBundle
	}
	if fields := x.changedOutside(exercised...); len(fields) > 0 {
		return prefix + checks.List(fields, 3)
	}
	return ""
}

// check looks at the edited objects themselves.
func (e *Edit) check(ctx context.Context, d txn.Direction) progress {
	var now document
	for _, x := range e.Objects {
		var err error
		if now, err = e.get(ctx, x.Path); err != nil {
			return progress{err: fmt.Errorf("read the object: %w", err)}
		}
		if from, to := x.ends(d); !has(bare(now), from, to) && d == txn.Forward {
			return progress{err: errReverted}
		}
	}
	w := workloadOf(now)
	switch {
	case w == nil:
		return progress{}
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
