package proof

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/report"
)

// OfRepair returns the proof of one repair of a problem.
//
// A stopgap leads the work around a cause that stays. For example, a new etcd leader does not repair the old one's slow link,
// and the API server beside that member stays slow. So every API server is tested.
func OfRepair(rep *report.Report, p report.Problem, repair report.Repair) Proof {
	x := Of(rep, p)
	x.addQuietNodes(rep, p, repair)
	x.IsStopgap = isStopgap(repair)
	if !x.IsStopgap || p.Budget == nil {
		return x
	}
	x.Latency, x.NeedsWindow = new(baselineOf(*p.Budget)), true
	for _, b := range rep.Budgets {
		if b.Work == x.Latency.Work && !b.Target.Is(x.Latency.Target) {
			x.OtherLatencies = append(x.OtherLatencies, baselineOf(b))
		}
	}
	return x
}

// baselineOf returns what a proof keeps of a budget. A usual latency that is not fast is that of a fault which has lasted for long.
func baselineOf(b budget.Budget) budget.Budget {
	b.Parts = nil
	if b.UsualSeconds > fast {
		b.UsualSeconds = 0
	}
	return b
}

func isStopgap(repair report.Repair) bool {
	for _, step := range repair.Planned() {
		for _, fix := range step.Fixes {
			if !edit.LeavesCause(fix.Action) {
				return false
			}
		}
	}
	return len(repair.Planned()) > 0
}

// testAllServers tests the latency of each API server. One that was slow must also have become twice as fast.
func (x Proof) testAllServers(rep *report.Report) []Test {
	limit := func(was budget.Budget) float64 { return min(limitOf(was), was.Seconds/2) }
	tests := []Test{x.testBudget(*x.Latency, limit(*x.Latency), rep)}
	for _, other := range x.OtherLatencies {
		t := x.testBudget(other, max(limit(other), fast), rep)
		switch {
		case t.State != Unseen:
		case other.Seconds > fast: // it may get no such request in a short window, and may still be slow
			t.State = Unknown
		default:
			continue
		}
		tests = append(tests, t)
	}
	return tests
}

// hasHelped reports whether a slow API server has become twice as fast, and all servers together at least a quarter faster.
// Noise does not do both, and neither does a leader that only moves the delay to other servers.
func hasHelped(tests []Test) bool {
	var before, now float64
	for _, t := range tests {
		before, now = before+t.latency.before, now+t.latency.now
	}
	return now <= 0.75*before && slices.ContainsFunc(tests, func(t Test) bool { return t.latency.hasHalved() })
}

// allowForStopgap excuses the tests that a stopgap cannot pass, once it has helped. It returns what has recovered, if anything has.
func (x Proof) allowForStopgap(tests []Test) (restored string) {
	if !x.IsStopgap || !hasHelped(tests) {
		return ""
	}
	var recovered []string
	for i, t := range tests {
		switch {
		case t.State == Fails && t.Kind != OfFunction && t.Kind != OfVictims, t.State == Unknown && t.Kind == OfLatency:
			tests[i].State = Better
		case t.State == Passes && t.latency.hasHalved():
			recovered = append(recovered, t.latency.server)
		}
	}
	if len(recovered) == 0 || x.Latency.Work.Verb() == "" {
		return ""
	}
	slices.Sort(recovered)
	return "API " + string(x.Latency.Work) + "s are fast on " + checks.List(recovered, maxNodes)
}

// IsStillSlow reports whether a test of a latency fails.
func (r Result) IsStillSlow() bool {
	return slices.ContainsFunc(r.Tests, func(t Test) bool { return t.Kind == OfLatency && t.State == Fails })
}
