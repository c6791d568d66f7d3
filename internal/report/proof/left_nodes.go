package proof

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// addQuietNodes adds the cause on the nodes that a plan repairs although nothing fails there yet. For example, a broken
// CNI file is only information on a node where no pod waits. Such a cause is gone once its summary has changed.
func (x *Proof) addQuietNodes(rep *report.Report, p report.Problem, repair report.Repair) {
	if !x.IsOfNodes {
		return
	}
	planned := map[string]bool{}
	for _, step := range repair.Planned() {
		for _, node := range step.Nodes {
			planned[node] = true
		}
	}
	for _, f := range rep.Findings {
		isCause := f.Check == p.Check && f.Target.Name == p.Target.Name && f.Status == checks.Info && !f.Logged
		if !isCause || !planned[f.Viewpoint] {
			continue
		}
		i := slices.IndexFunc(x.Causes, func(known Finding) bool { return known.Check == f.Check && known.Target.Is(f.Target) })
		if i < 0 {
			i, x.Causes = len(x.Causes), append(x.Causes, Finding{Reading: f.Reading(), Condition: p.Condition, Subject: f.Subject.String()})
		}
		x.Causes[i].Summary = f.Summary
		if !slices.Contains(x.Viewpoints, f.Viewpoint) {
			x.Viewpoints = append(x.Viewpoints, f.Viewpoint)
		}
	}
}

// A nodeCount divides the nodes on which a problem's cause was seen by whether they still have it.
type nodeCount struct{ repaired, left []string }

// countNodes leaves out the nodes whose state is not known.
func (x Proof) countNodes(seen Observation) (count nodeCount) {
	for _, f := range x.Causes {
		isOnItsNode := x.IsOfNodes || f.Target.Component == collectors.Host
		if f.Viewpoint == "" || !isOnItsNode || !x.isTested(f) {
			continue
		}
		isUnchanged := f.Summary != "" && seen.Report.Find(f.Check, f.Target).Summary == f.Summary
		switch state := f.test(seen).State; {
		case state == Fails, isUnchanged:
			count.left = append(count.left, f.Viewpoint)
		case state == Passes, state == Idle:
			count.repaired = append(count.repaired, f.Viewpoint)
		}
	}
	count.left = slices.Compact(slices.Sorted(slices.Values(count.left)))
	count.repaired = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(count.repaired))), func(node string) bool {
		return slices.Contains(count.left, node)
	})
	return count
}

// isPartial reports whether the fault is gone on some nodes, and left on others.
func (c nodeCount) isPartial() bool { return len(c.repaired) > 0 && len(c.left) > 0 }

func (c nodeCount) String() string {
	left := checks.List(c.left, maxNodes)
	if !c.isPartial() {
		return fmt.Sprintf("the fault is left on %s: %s", checks.Count(len(c.left), "node"), left)
	}
	return fmt.Sprintf("the fault is gone on %s, and is left on %d: %s", checks.Count(len(c.repaired), "node"), len(c.left), left)
}

// allowFor keeps a partial repair from passing. If pods start on the repaired nodes, it excuses what the others explain.
func (c nodeCount) allowFor(tests []Test, seen Observation) []Test {
	if !c.isPartial() {
		return tests
	}
	if c.hasHelped(seen) {
		tests = slices.DeleteFunc(tests, c.explains)
	}
	return append(tests, Test{Kind: OfCause, State: Better})
}

func (c nodeCount) hasHelped(seen Observation) (hasHelped bool) {
	for _, r := range slices.DeleteFunc(slices.Clone(seen.Canaries), func(r canary.Result) bool { return !slices.Contains(c.repaired, r.Node) }) {
		state := tryWith(function.StartPods, r).State
		if state == Fails {
			return false
		}
		hasHelped = hasHelped || state == Passes
	}
	for _, f := range seen.Report.Functions {
		works := func(n function.NodeStatus) bool {
			return n.State == function.Works && slices.Contains(c.repaired, n.Node)
		}
		hasHelped = hasHelped || (f.Name == function.StartPods && slices.ContainsFunc(f.Nodes, works))
	}
	return hasHelped
}

// explains reports whether the nodes that are left may be why a test fails.
func (c nodeCount) explains(t Test) bool {
	switch {
	case t.State != Fails:
		return false
	case t.finding != nil:
		isOfNodes := t.finding.Target.Component == collectors.Nodes && !slices.Contains(c.repaired, t.finding.Subject.Node)
		return isOfNodes || slices.Contains(c.left, t.finding.Viewpoint)
	}
	return t.Kind == OfVictims || t.function == function.StartPods || t.function == function.ReachKubelets
}
