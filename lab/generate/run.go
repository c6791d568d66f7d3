package generate

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"
)

// A Cluster is where trials take place, one at a time.
type Cluster interface {
	// Ready makes the cluster healthy, if need be by replacing it, and returns its changes.
	Ready(context.Context) ([]Change, error)
	// Try makes a change and undoes it. It returns one trial for each build.
	Try(context.Context, Change) ([]Trial, error)
}

// A Run continues a series.
type Run struct {
	Series
	// Dir holds the results, reports and captures of all series.
	Dir    string
	Builds []Build
	Kinds  []Kind
	// Match selects changes by ID. It is optional.
	Match *regexp.Regexp
	// SkipHarmless leaves out the changes that a run of another build has found harmless.
	SkipHarmless bool
	// No trial starts once the results have this many Breaking changes, or after Until. Zero means no limit.
	Breaking int
	Until    time.Time
	// Edits is the size of the sample in a series that goes through ktriage fix, which ignores Breaking. Zero means all.
	Edits int
	// Faults are those of a scripted series, which ignores Breaking. It leaves out those for another number of nodes.
	Faults []Fault
	// Again repeats the changes that Match selects, even if they have a result.
	Again bool

	mu      sync.Mutex
	results []*Results
	// taken has the changes that this run has started, or leaves out.
	taken map[string]bool
}

// All shares the remaining changes among the clusters. It returns the results of each build, also after an error.
func (r *Run) All(ctx context.Context, clusters []Cluster) ([]*Results, error) {
	r.results, r.taken = nil, map[string]bool{}
	for _, b := range r.Builds {
		results, err := Load(r.Dir, r.Series, b)
		if err != nil {
			return nil, err
		}
		results.Trials = slices.DeleteFunc(results.Trials, r.outdated)
		r.results = append(r.results, results)
	}
	if r.SkipHarmless {
		var err error
		if r.taken, err = knownHarmless(r.Dir, r.Series); err != nil {
			return nil, err
		}
	}
	errs := make([]error, len(clusters))
	var wg sync.WaitGroup
	for i, c := range clusters {
		wg.Go(func() { errs[i] = r.work(ctx, c) })
	}
	wg.Wait()
	return r.results, errors.Join(append(errs, ctx.Err())...)
}

// work goes on after a change that could not be tried. That is not saved, so the next run tries it again.
func (r *Run) work(ctx context.Context, cluster Cluster) error {
	var errs []error
	for ctx.Err() == nil && !r.over() {
		changes, err := cluster.Ready(ctx)
		if err != nil {
			return errors.Join(append(errs, err)...)
		}
		c, ok := r.take(changes)
		if !ok {
			break
		}
		trials, err := cluster.Try(ctx, c)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", c.ID, err))
		} else if err := r.save(trials); err != nil {
			return errors.Join(append(errs, err)...)
		}
	}
	return errors.Join(errs...)
}

func (r *Run) selects(id string) bool { return r.Match == nil || r.Match.MatchString(id) }

// outdated reports whether a saved trial no longer counts. That of a scripted fault counts while its file is the same.
func (r *Run) outdated(t Trial) bool {
	sameFile := func(f Fault) bool { return f.ID == t.ID && f.digest == t.Digest }
	return r.Again && r.selects(t.ID) || r.Scripted != "" && !slices.ContainsFunc(r.Faults, sameFile)
}

// saved returns the trial that a build already has of a change.
func (r *Run) saved(build int, id string) (Trial, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := r.results[build].index(id); i >= 0 {
		return r.results[build].Trials[i], true
	}
	return Trial{}, false
}

// open reports whether this run has yet to start the change.
func (r *Run) open(c Change) bool { return !r.taken[c.ID] && !r.done(c.ID) && r.selects(c.ID) }

// done reports whether every build has a trial of the change.
func (r *Run) done(id string) bool {
	return !slices.ContainsFunc(r.results, func(results *Results) bool { return results.index(id) < 0 })
}

func (r *Run) over() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.Until.IsZero() && time.Now().After(r.Until) {
		return true
	}
	if r.ThroughFix {
		return !slices.ContainsFunc(r.Sample(), func(e Edit) bool { return !r.taken[e.ID()] && !r.done(e.ID()) })
	}
	if r.Scripted != "" {
		return !slices.ContainsFunc(r.scriptedChanges(), r.open)
	}
	breaking := 0
	for _, t := range r.results[0].Trials {
		if t.Breaking() && r.done(t.ID) {
			breaking++
		}
	}
	return r.Breaking > 0 && breaking >= r.Breaking
}

func (r *Run) take(changes []Change) (Change, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.ThroughFix && r.Scripted == "" { // edits and scripted faults have their own order
		changes = r.Seed.Order(changes, r.Kinds)
	}
	for _, c := range changes {
		if r.open(c) {
			r.taken[c.ID] = true
			return c, true
		}
	}
	return Change{}, false
}

func (r *Run) save(trials []Trial) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, t := range trials {
		if err := r.results[i].add(r.Dir, t); err != nil {
			return err
		}
	}
	return nil
}
