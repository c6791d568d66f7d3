// Package loop repeats a round against a cluster, for top, serve and watch. It sets the
// pace, keeps the source open, and outlasts a round that fails.
package loop

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/ktriage/ktriage/internal/run"
)

const (
	// maxRest caps the rest after a slow round: a sick cluster's data is needed most.
	maxRest = 15 * time.Second
	// maxAge is how long a source is used before its certificates and tokens are read again.
	maxAge = 10 * time.Minute
)

// A Job is what a loop repeats. Its functions are called from one goroutine.
type Job struct {
	Origin *run.Origin // for the first round, if it is open already; the loop closes it
	Open   func(context.Context) (*run.Origin, error)
	Round  func(context.Context, *run.Origin) Step
	// Failed is told why Open failed or Round panicked. The next round is due as usual.
	Failed func(error)
}

// A Step is what a round asks of the loop.
type Step struct {
	Waited time.Duration // for a sampling window, which is not the cluster's slowness
	AtOnce bool          // start the next round without a rest
	Reopen bool          // close the source; the next round gets a new one
	Stop   bool
}

// A Loop runs rounds one at a time. Its pace may be changed from any goroutine.
type Loop struct {
	now     func() time.Time
	changed chan struct{}

	mu     sync.Mutex
	every  time.Duration
	next   time.Time
	paused bool
}

// New returns a loop whose first round is due at once.
func New(now func() time.Time, every time.Duration) *Loop {
	return &Loop{now: now, every: every, next: now(), changed: make(chan struct{}, 1)}
}

// Run runs rounds until ctx ends or one asks to stop. A round starts one interval after
// the previous one did, but a cluster rests for as long as it took to respond.
func (l *Loop) Run(ctx context.Context, j Job) {
	s := source{origin: j.Origin, opened: l.now()}
	defer s.close()
	for l.wait(ctx) {
		began := l.now()
		step, err := s.round(ctx, j, began)
		if ctx.Err() != nil || step.Stop {
			return
		}
		if err != nil {
			j.Failed(err)
		}
		if err != nil || step.Reopen {
			s.close()
		}
		l.schedule(began, step)
	}
}

// Pace returns the interval, and when the next round is due.
func (l *Loop) Pace() (every time.Duration, next time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.every, l.next
}

// SetInterval changes the interval, also for the round that is due next.
func (l *Loop) SetInterval(every time.Duration) {
	l.change(func() { l.every, l.next = every, l.next.Add(every-l.every) })
}

// Wake makes the next round due now.
func (l *Loop) Wake() { l.change(func() { l.next = l.now() }) }

// SetPaused holds back further rounds, or resumes them at once.
func (l *Loop) SetPaused(paused bool) { l.change(func() { l.paused, l.next = paused, l.now() }) }

func (l *Loop) change(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f()
	select {
	case l.changed <- struct{}{}:
	default:
	}
}

func (l *Loop) schedule(began time.Time, step Step) {
	l.change(func() {
		now := l.now()
		if l.next = now; !step.AtOnce {
			took := now.Sub(began)
			l.next = now.Add(max(l.every-took, min(took-step.Waited, maxRest)))
		}
	})
}

// wait reports whether a round became due before ctx ended.
func (l *Loop) wait(ctx context.Context) bool {
	for ctx.Err() == nil {
		var due <-chan time.Time
		l.mu.Lock()
		if !l.paused {
			due = time.After(l.next.Sub(l.now()))
		}
		l.mu.Unlock()
		select {
		case <-due:
			return ctx.Err() == nil
		case <-l.changed:
		case <-ctx.Done():
		}
	}
	return false
}

type source struct {
	origin *run.Origin // nil while closed
	opened time.Time
}

func (s *source) round(ctx context.Context, j Job, now time.Time) (step Step, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("bug in ktriage: %v", r)
		}
	}()
	if now.Sub(s.opened) >= maxAge {
		s.close()
	}
	if s.origin == nil {
		o, err := j.Open(ctx)
		if err != nil {
			return step, err
		}
		s.origin, s.opened = o, now
	}
	return j.Round(ctx, s.origin), nil
}

func (s *source) close() {
	if s.origin != nil {
		s.origin.Close()
		s.origin = nil
	}
}
