package diagnose

import (
	"slices"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Failure describes the problem to package link.
func (p Problem) Failure() *link.Failure {
	return &link.Failure{
		Root:        p.Root,
		Findings:    p.Findings(),
		Condition:   p.Condition,
		Status:      p.Status(),
		IsConfirmed: p.Confidence == Confirmed,
		Onset:       p.Course().First,
	}
}

// failureOf describes a root that has no cause yet, with the findings that it explains so far.
func (s *solver) failureOf(root *observation, settings []changedSetting) *link.Failure {
	signs := slices.DeleteFunc(slices.Clone(s.all), func(o *observation) bool { return !o.active() || !s.tree.descends(o, root) })
	search := &link.Search{
		Subject: s.subject(root),
		Class:   root.class(),
		Actors:  actorsOf(root),
		Failing: s.failingFunctions(root, signs),
		Run:     searchedRun{s.topology, root, settings},
	}
	f := &link.Failure{Root: *root.Finding, Condition: root.cause(), Status: root.Status, Search: search}
	for _, o := range signs {
		f.Findings = append(f.Findings, *o.Finding)
		search.Mentions = append(search.Mentions, setup.MentionsOf(*o.Finding))
		from := o.During.From
		isDated := !from.IsZero() && from.Before(s.latest)
		if isDated && (f.Onset.IsZero() || from.Before(f.Onset)) {
			f.Onset = from
		}
	}
	return f
}

// failingFunctions returns the functions that some signs of a root show failing. It leaves out a function that needs
// one which the root stops, because its failure says nothing about its own settings.
func (t *topology) failingFunctions(root *observation, signs []*observation) (failing []function.Function) {
	for _, f := range function.All {
		isNeededAndStopped := func(g function.Function) bool { return f.Needs(g) && t.subject(root).Shows(g) == function.Fails }
		showsFailure := func(o *observation) bool { return t.subject(o).Shows(f).Bad() || t.subject(o).IsAddOnOf(f) }
		if !slices.ContainsFunc(function.All, isNeededAndStopped) && slices.ContainsFunc(signs, showsFailure) {
			failing = append(failing, f)
		}
	}
	return failing
}

// actorsOf returns the programs whose failure a root is.
func actorsOf(root *observation) []c.Program {
	if !isFunction(root) || root.Entity.Program != "" {
		return root.programs
	}
	programs := append(slices.Clone(trait.Programs(root.Kind)), c.APIServer)
	return slices.DeleteFunc(programs, func(p c.Program) bool { return !root.servedBy(p) })
}

// A searchedRun implements [link.Run] for one root.
type searchedRun struct {
	t        *topology
	root     *observation
	settings []changedSetting
}

func (r searchedRun) RootIsAtLimit(s setup.Suspect) bool { return r.t.reachesLimit(s, r.root) }

func (r searchedRun) AnyIsAtLimit(s setup.Suspect) bool { return r.t.reachesLimit(s, r.t.all...) }

func (r searchedRun) LimitHasRoom(s setup.Suspect) bool {
	if s.Limit == "" {
		return false
	}
	isMeasured := slices.ContainsFunc(r.t.all, func(o *observation) bool { return setup.MeasuresLimit(*o.Finding, s.Limit) })
	return s.Raised || (isMeasured && !r.AnyIsAtLimit(s))
}

func (r searchedRun) LeadsAgain() bool { return r.t.leadsAgain() }

func (r searchedRun) WorkedUntil(functions []function.Function) (time.Time, bool) {
	return r.t.workSince(functions, r.t.subject(r.root))
}

func (r searchedRun) IsBlamed(d drift.Drift) bool {
	return slices.ContainsFunc(r.settings, func(s changedSetting) bool { return s.drift.Finding == d.Finding && s.blame != nil })
}

// reachesLimit reports whether an observation shows work waiting at a limit that a change has lowered.
// The change must not be from a time at which the limit still had room.
func (t *topology) reachesLimit(s setup.Suspect, observations ...*observation) bool {
	wasFilledLater := slices.ContainsFunc(t.all, func(o *observation) bool {
		ago, isKnown := o.Measured(setup.HadRoom)
		return isKnown && setup.ShowsLimit(*o.Finding, s.Limit) && t.latest.Sub(s.At).Seconds() >= ago
	})
	return s.Limit != "" && !s.Raised && !wasFilledLater && slices.ContainsFunc(observations, func(o *observation) bool {
		return o.State == c.Present && !o.Over() && setup.ShowsLimit(*o.Finding, s.Limit)
	})
}

// leadsAgain reports whether the elected components were measured, and each has a leader.
func (t *topology) leadsAgain() bool {
	all := t.byKind[c.NoLeader]
	return len(all) > 0 && !slices.ContainsFunc(all, func(o *observation) bool { return o.State != c.Absent })
}
