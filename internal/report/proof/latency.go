package proof

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/report"
)

const (
	// nearUsual is how many times its usual value a latency may be. Below unnoticed, the ratio does not matter.
	nearUsual = 3
	unnoticed = 0.025
	// fast stands in for an unknown usual value. It is an eighth of the SLO of Kubernetes for API calls.
	fast = 0.125
)

var subjects = map[budget.Work]string{
	budget.Write: "API writes take", budget.Read: "API reads take", budget.Schedule: "scheduling a pod takes", budget.Sync: "a controller's sync takes",
}

func (x *Proof) addLatency(p report.Problem) {
	if p.Budget == nil || p.Budget.Seconds <= limitOf(*p.Budget) {
		return
	}
	slow := *p.Budget
	slow.Parts = nil
	x.Latency, x.NeedsWindow = &slow, true
}

// limitOf returns the mean latency up to which the work counts as recovered.
func limitOf(b budget.Budget) float64 {
	if b.UsualSeconds == 0 {
		return fast
	}
	return max(nearUsual*b.UsualSeconds, unnoticed)
}

// A latencyChange compares the mean latency of one instance, in seconds.
type latencyChange struct {
	server             string
	before, now, limit float64
}

// hasHalved reports whether the latency was too high, and is at most half of that now.
func (c latencyChange) hasHalved() bool { return c.before > c.limit && c.now <= c.before/2 }

func (x Proof) testLatency(seen Observation) []Test {
	if x.Latency == nil {
		return nil
	}
	if x.IsStopgap {
		return x.testAllServers(seen.Report)
	}
	return []Test{x.testBudget(*x.Latency, limitOf(*x.Latency), seen.Report)}
}

func (x Proof) testBudget(was budget.Budget, limit float64, rep *report.Report) Test {
	i := slices.IndexFunc(rep.Budgets, func(now budget.Budget) bool {
		return now.Work == was.Work && now.Queue == was.Queue && now.Target.Is(was.Target)
	})
	switch {
	case i < 0 && was.Work.Verb() == "": // a workqueue that has drained has no budget
		return Test{Kind: OfLatency, State: Idle}
	case i < 0:
		return Test{Kind: OfLatency, State: Unseen, Text: "the latency of " + was.Target.String() + " could not be measured"}
	}
	now := rep.Budgets[i]
	t := Test{Kind: OfLatency, Text: subjects[was.Work] + " " + checks.Seconds(now.Seconds)}
	t.latency = latencyChange{server: was.Target.Name, before: was.Seconds, now: now.Seconds, limit: limit}
	if len(x.OtherLatencies) > 0 {
		t.Text += " on " + was.Target.Name
	}
	t.Text += " (before: " + checks.Seconds(was.Seconds)
	if was.UsualSeconds > 0 {
		t.Text += ", usually " + checks.Seconds(was.UsualSeconds)
	}
	t.Text += ")"
	switch {
	case now.Seconds <= limit:
		t.State, t.isWork = Passes, true
	case t.latency.hasHalved():
		t.State = Better
	default:
		t.State = Fails
	}
	return t
}
