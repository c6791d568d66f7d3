package generate

import (
	"context"
	"io"
	"path/filepath"
	"slices"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Grader tries the changes of a series. [Bench] is that of a kubeadm lab.
type Grader = trial.Grader[Label, Trial]

// A job is one change that a grader is to try.
type job = trial.Trial[Label, Trial]

// A Plan says how a run continues a series.
type Plan struct {
	Series
	trial.Selection
	// Dir holds the results of all series.
	Dir    string
	Builds []trial.Build
	Kinds  []Kind
	// SkipHarmless leaves out the changes that a run of another build has found harmless.
	SkipHarmless bool
	// No trial starts once the results have this many Breaking changes. Zero means no limit.
	Breaking int
	// Edits is the size of the sample in a series that goes through ktriage fix, which ignores Breaking. Zero means all.
	Edits int
	// Faults are those of a scripted series, which ignores Breaking. It leaves out those for another number of nodes.
	Faults []Fault

	store *trial.Store[Trial]
}

// Run shares the remaining changes among the graders. It returns the results of each build, also after an error of theirs.
func (p *Plan) Run(ctx context.Context, log io.Writer, graders ...Grader) (results []*Results, err error) {
	p.store, err = trial.Open[Trial](filepath.Join(p.Dir, "generated", p.name()), trial.EachBuild)
	if err != nil {
		return nil, err
	}
	run := trial.Run[Label, Trial]{Selection: p.Selection, Store: p.store, Builds: p.Builds, Log: log}
	if p.isDerived() {
		run.Limit = p.Breaking
		run.Counts = Trial.Breaking
	}
	err = run.All(ctx, graders...)
	for _, build := range p.Builds {
		results = append(results, p.resultsOf(build))
	}
	return results, err
}

// isDerived reports whether it takes a cluster to list the series' changes.
func (s Series) isDerived() bool { return !s.ThroughFix && s.Scripted == "" }

// order lists what to try, given the changes of a cluster. Edits and scripted faults need none, and have their own order.
func (p *Plan) order(derived []Change) []Label {
	var labels []Label
	switch {
	case p.ThroughFix:
		for _, e := range p.Sample() {
			labels = append(labels, Label{ID: e.ID()})
		}
	case p.Scripted != "":
		labels = labelsOf(p.scriptedChanges())
	default:
		labels = labelsOf(p.Seed.Order(derived, p.Kinds))
	}
	if !p.SkipHarmless {
		return labels
	}
	harmless := map[string]bool{}
	for _, record := range p.store.Records() {
		if !record.Result.Breaking() && !record.Result.Transient {
			harmless[record.Fault] = true
		}
	}
	return slices.DeleteFunc(labels, func(l Label) bool { return harmless[l.ID] })
}

func labelsOf(changes []Change) []Label {
	var labels []Label
	for _, c := range changes {
		labels = append(labels, c.Label)
	}
	return labels
}

// resultsOf leaves out the trials of scripted faults that were edited or removed since.
func (p *Plan) resultsOf(build trial.Build) *Results {
	results := &Results{Series: p.Series, Build: build.ID, Name: build.Name}
	for _, record := range p.store.Records() {
		sameFile := func(f Fault) bool { return f.WithUndo().Identity() == record.Identity() }
		isCurrent := p.Scripted == "" || slices.ContainsFunc(p.Faults, sameFile)
		if record.Build == build.ID && isCurrent {
			results.Trials = append(results.Trials, record.Result)
		}
	}
	return results
}
