package objectedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise/maintain/txn"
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
		worse                error
		most                 int
	)
	for ctx.Err() == nil {
		p := e.check(ctx, d)
		bad := e.observe(ctx, e.Objects[0], false).worse(e.expected)
		if ctx.Err() != nil {
			break // these requests were cut short
		}
		now := time.Now()
		if last, worse = p, bad; p.ready > most {
			most, advanced = p.ready, now
		}
		if p.err != nil || worse != nil {
			well = now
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
			return e.accept(p.waiting)
		}
		select {
		case <-ctx.Done():
		case <-time.After(settle / 5):
		}
	}
	if worse == nil && most > 0 && last.ready == most && time.Since(advanced) < time.Since(start)/3 && last.waiting != "" {
		return e.accept("the rollout is still advancing, with " + checks.Count(most, "new pod") + " ready; kubectl rollout status follows the rest")
	}
	if err := cmp.Or(last.err, worse); err != nil {
		return err
	}
	return e.accept(last.waiting)
}

func (e *Edit) accept(reservation string) error {
	if reservation != "" {
		e.note("edit %s: %s", e.Entry.ID, reservation)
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
	return progress{err: err}
}
