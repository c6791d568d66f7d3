// Package trial runs the lab's measurements. A trial is one fault, tried with one or more builds of ktriage.
//
// A measurement brings its faults and a [Grader]. A [Run] selects the faults, shares them among labs, and saves each
// result in a [Store], so that a stopped run continues. The package also draws the [Conditions] of an incident,
// follows ktriage's reports as an operator would, and gives the [Grade].
package trial

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"sync"
	"time"
)

// An Identity says which results belong to a fault.
type Identity struct {
	ID string
	// Digest changes when the fault is edited. A result with another digest does not count.
	Digest string
	// Alias takes the place of the ID in logs and errors, if the ID would give the cause away.
	Alias string
}

func (id Identity) String() string {
	if id.Alias != "" {
		return id.Alias
	}
	return id.ID
}

// A Fault is something to try. The runner needs only its identity.
type Fault interface{ Identity() Identity }

// A Grader tries faults of type F on one lab, one at a time, and gives results of type R.
type Grader[F Fault, R any] interface {
	// Faults lists the faults in their order. All graders of a run list the same.
	Faults(context.Context) ([]F, error)
	// Try saves the results of a trial. The next run repeats a fault that has none.
	Try(context.Context, Trial[F, R]) error
	// Close removes the lab, if there is one.
	Close(context.Context) error
}

// ErrNoLab marks an error after which a grader can try nothing more. After any other error, it gets the next fault.
var ErrNoLab = errors.New("no lab")

// A Trial is a fault that a grader is to try.
type Trial[F Fault, R any] struct {
	Fault F
	// Builds are those that lack a result.
	Builds []Build
	// Save replaces a build's result. It refuses once the run is interrupted, because the result may then be false.
	Save func(Build, R) error
}

// Needs reports whether the build lacks a result.
func (t Trial[F, R]) Needs(build Build) bool {
	return slices.ContainsFunc(t.Builds, func(b Build) bool { return b.ID == build.ID })
}

// A Selection is the part of a measurement that one run tries. The zero value takes all faults without a result.
type Selection struct {
	// Match selects faults by ID.
	Match *regexp.Regexp
	// Again also tries the selected faults that have a result.
	Again bool
	// No trial starts after Until.
	Until time.Time
}

// Selects reports whether Match allows the fault.
func (s Selection) Selects(id string) bool { return s.Match == nil || s.Match.MatchString(id) }

// A Run continues a measurement.
type Run[F Fault, R any] struct {
	Selection
	Store  *Store[R]
	Builds []Build
	// Retry is optional. It picks the saved results whose faults are tried again.
	Retry func(R) bool
	// Limit is optional. No trial starts once Counts accepts the first build's result of that many finished faults.
	Limit  int
	Counts func(R) bool
	Log    io.Writer

	mu sync.Mutex
	// started has the IDs of the faults that this run has given to a grader.
	started map[string]bool
	// renewed has the results that this run has saved.
	renewed map[resultKey]bool
}

type resultKey struct{ fault, build string }

// All shares the remaining faults among the graders, which work at once, and closes them.
func (r *Run[F, R]) All(ctx context.Context, graders ...Grader[F, R]) error {
	r.started = map[string]bool{}
	r.renewed = map[resultKey]bool{}
	errs := make([]error, len(graders))
	var wg sync.WaitGroup
	for i, g := range graders {
		wg.Go(func() {
			err := r.work(ctx, g)
			errs[i] = errors.Join(err, g.Close(context.WithoutCancel(ctx)))
		})
	}
	wg.Wait()
	return errors.Join(append(errs, ctx.Err())...)
}

func (r *Run[F, R]) work(ctx context.Context, g Grader[F, R]) error {
	if r.isOver(ctx) { // listing the faults may cost a cluster
		return nil
	}
	faults, err := g.Faults(ctx)
	if err != nil {
		return err
	}
	var errs []error
	for _, fault := range faults {
		if r.isOver(ctx) {
			break
		}
		id := fault.Identity()
		builds := r.claim(id)
		if len(builds) == 0 {
			continue
		}
		save := func(build Build, result R) error { return r.save(ctx, id, build, result) }
		err := g.Try(ctx, Trial[F, R]{Fault: fault, Builds: builds, Save: save})
		if err != nil {
			fmt.Fprintf(r.Log, "--- %s: not tried: %v\n", id, err)
			errs = append(errs, fmt.Errorf("%s: not tried: %w", id, err))
		}
		if errors.Is(err, ErrNoLab) {
			break
		}
	}
	return errors.Join(errs...)
}

func (r *Run[F, R]) isOver(ctx context.Context) bool {
	outOfTime := !r.Until.IsZero() && time.Now().After(r.Until)
	return ctx.Err() != nil || outOfTime || r.reachedLimit()
}

func (r *Run[F, R]) reachedLimit() bool {
	if r.Limit == 0 {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	count := 0
	for _, record := range r.Store.Records() {
		finished := len(r.buildsWithoutResult(record.Identity())) == 0
		if finished && record.Build == r.Builds[0].ID && r.Counts(record.Result) {
			count++
		}
	}
	return count >= r.Limit
}

// claim returns the builds with which the caller is to try a fault. No other grader then gets it.
func (r *Run[F, R]) claim(id Identity) []Build {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.started[id.ID] || !r.Selects(id.ID) {
		return nil
	}
	r.started[id.ID] = true
	return r.buildsWithoutResult(id)
}

func (r *Run[F, R]) buildsWithoutResult(id Identity) []Build {
	var builds []Build
	for _, build := range r.Builds {
		result, isSaved := r.Store.Get(id, build.ID)
		if !isSaved || r.repeats(resultKey{id.ID, build.ID}, result) {
			builds = append(builds, build)
		}
	}
	return builds
}

// repeats reports whether this run has yet to replace a saved result.
func (r *Run[F, R]) repeats(key resultKey, result R) bool {
	if r.renewed[key] || !r.Selects(key.fault) {
		return false
	}
	return r.Again || (r.Retry != nil && r.Retry(result))
}

func (r *Run[F, R]) save(ctx context.Context, id Identity, build Build, result R) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.renewed[resultKey{id.ID, build.ID}] = true
	return r.Store.Save(id, build.ID, result)
}
