package proof

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// A repair repeats only a few of the checks. This file says which ones each look needs.

// Checks returns those of some checks that the tests read.
func (x Proof) Checks(all []*checks.Check) []*checks.Check { return x.checksWith(all, nil) }

// ChecksBefore adds those that have shown the proof's problem, from which its plans follow. The plans for a node's files
// also rest on the node's other checks, which cost the API server nothing.
func (x Proof) ChecksBefore(all []*checks.Check, p report.Problem) []*checks.Check {
	more := checksOf(p)
	for _, c := range all {
		if c.Component == collectors.Host && x.ConcernsNodes(p) {
			more = append(more, c.ID)
		}
	}
	return x.checksWith(all, more)
}

// ConcernsNodes reports whether the proof's problem was seen on a node, or is repaired there.
func (x Proof) ConcernsNodes(p report.Problem) bool {
	isOnNode := func(step report.Remedy) bool { return step.Role == checks.Repair && len(step.Nodes) > 0 }
	return p.Target.Component == collectors.Host || len(x.Viewpoints) > 0 || slices.ContainsFunc(p.Steps(), isOnNode)
}

// UnaffectedChecks returns the checks whose facts from before the repair are good enough to say what is left after it.
// They are not those of the proof, of its problem, or of a function.
func (x Proof) UnaffectedChecks(all []*checks.Check, before *report.Report) []*checks.Check {
	var more []checks.ID
	for _, p := range before.Problems {
		if p.ID == x.ID {
			more = checksOf(p)
		}
	}
	affected := x.checksWith(all, more)
	return slices.DeleteFunc(slices.Clone(all), func(c *checks.Check) bool {
		_, isOfFunction := function.Of(c.Observes)
		return isOfFunction || slices.Contains(affected, c)
	})
}

func checksOf(p report.Problem) []checks.ID {
	ids := []checks.ID{p.Check}
	for _, also := range p.Also {
		ids = append(ids, also.Check)
	}
	for _, s := range p.Symptoms {
		if s.Status != checks.Unknown {
			ids = append(ids, s.Check)
		}
	}
	return ids
}

func (x Proof) checksWith(all []*checks.Check, more []checks.ID) []*checks.Check {
	if x.NeedsWindow || x.WatchesGrowth || x.ReadsLogs { // other checks decide whether a client is sampled, or a log is read
		return all
	}
	isUnneeded := func(c *checks.Check) bool {
		tested, isOfFunction := function.Of(c.Observes)
		switch {
		case x.Tests(c.ID), slices.Contains(more, c.ID):
			return false
		case isOfFunction:
			return !slices.Contains(x.Functions, tested)
		}
		return len(x.Victims) == 0 || !pending.ReadsVictims(c.Needs)
	}
	return slices.DeleteFunc(slices.Clone(all), isUnneeded)
}

// StillFails reports whether a later report, before any repair, shows the problem again without ruling out its cause.
// Trouble that comes and goes counts until it is overdue.
func (x Proof) StillFails(rep *report.Report) bool {
	r := x.Judge(Observation{Report: rep, Repaired: rep.StartedAt})
	mayReturn := slices.ContainsFunc(r.Tests, func(t Test) bool { return t.Kind == OfCause && t.State == Pending })
	return mayReturn || (r.Verdict == NotFixed && slices.ContainsFunc(r.Tests, isOpenCause))
}
