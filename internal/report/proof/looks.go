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
		if c.Component == collectors.Host && p.Target.Component == collectors.Host {
			more = append(more, c.ID)
		}
	}
	return x.checksWith(all, more)
}

// ChecksAfter adds those that say what is left after the repair: the checks of all functions, of all trouble in the
// report before it, and of what did not answer then. That is every check if this report has left some out, or has not seen the API.
func (x Proof) ChecksAfter(all []*checks.Check, before *report.Report) []*checks.Check {
	isAPIDown := func(f function.Status) bool {
		return (f.Name == function.Read && f.State != function.Works) || (f.Name == function.Write && f.State == function.Fails)
	}
	if before.FinishedEarly || before.Scope != nil || slices.ContainsFunc(before.Functions, isAPIDown) {
		return all
	}
	var more []checks.ID
	for _, p := range before.Problems {
		more = append(more, checksOf(p)...)
	}
	for _, work := range before.Young {
		more = append(more, work.Check)
	}
	for _, f := range before.Findings {
		if f.Status == checks.Unknown && f.Gap != nil && slices.Contains(passingGaps, f.Gap.Reason) {
			more = append(more, f.Check)
		}
	}
	for _, c := range all {
		if _, isOfFunction := function.Of(c.Observes); isOfFunction {
			more = append(more, c.ID)
		}
	}
	return x.checksWith(all, more)
}

// passingGaps are those that a repair may end.
var passingGaps = []collectors.Reason{collectors.Unreachable, collectors.NoPath, collectors.Timeout, collectors.ServerError, collectors.Unauthorized}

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
