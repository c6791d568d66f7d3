package report

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
)

var impactLabels = map[impact.Level]string{
	impact.Risk:         "none yet",
	impact.Limited:      "limited",
	impact.Imminent:     "failure imminent",
	impact.Unmeasured:   "extent unknown",
	impact.Degraded:     "cluster degraded",
	impact.Blocking:     "workloads blocked cluster-wide",
	impact.Unavailable:  "control plane unavailable",
	impact.Inconsistent: "etcd inconsistent (repair this first)",
}

// Suffering states the problem's impact and what it affects in one line. It is empty for an older report.
// It counts no instances: the peers of a failed one suffer too, which would read like further failures.
func (p Problem) Suffering() string {
	label, a := impactLabels[p.Impact], p.Affected
	if p.Confidence == diagnose.Risk && (p.Impact == impact.Limited || p.Impact == impact.Degraded) {
		return impactLabels[impact.Risk] // the level is what it threatens, and only orders it
	}
	if p.Impact == impact.Blocking && a.Pods == 0 && a.Nodes == 0 {
		label = "cluster-wide failure" // no workload was seen to wait
	}
	var parts, names []string
	for _, c := range a.Components {
		names = append(names, string(c))
	}
	if len(names) > 0 {
		parts = append(parts, checks.List(names, 4))
	}
	if a.Nodes > 0 {
		parts = append(parts, checks.Count(a.Nodes, "node"))
	}
	where := checks.Count(a.Namespaces, "namespace")
	if a.Namespace != "" {
		where = "namespace " + a.Namespace
	}
	switch {
	case a.Pods > 0 && a.Namespaces > a.Pods: // the namespaces are not only those of the pods
		parts = append(parts, checks.Count(a.Pods, "pod"), where)
	case a.Pods > 0 && a.Namespaces > 0:
		parts = append(parts, checks.Count(a.Pods, "pod")+" in "+where)
	case a.Pods > 0:
		parts = append(parts, checks.Count(a.Pods, "pod"))
	case a.Namespaces > 0:
		parts = append(parts, where)
	}
	switch {
	case p.Impact == impact.Limited && len(parts) == 0:
		return "" // it would say nothing
	case label == "", len(parts) == 0, p.Impact == impact.Inconsistent:
		return label
	case p.Impact == impact.Blocking && len(names) > 0: // the components are not the workloads
		return label + "; affects " + strings.Join(parts, "; ")
	}
	return label + ": " + strings.Join(parts, "; ")
}

// doubtHarmless withdraws the claim that nothing fails yet, if nothing was seen to work either.
func (p *Problem) doubtHarmless(functions []function.Status) {
	if p.Impact == impact.Risk && p.Confidence == diagnose.Risk && len(FunctionsIn(functions, function.Unknown)) == len(functions) {
		p.Impact, p.Because = impact.Unmeasured, "risk: the input does not show whether anything fails"
	}
}

// affectedBy returns what suffers from a problem, with how many instances those components have.
func (r *Report) affectedBy(problem diagnose.Problem) impact.Affected {
	a := problem.Impact.Affected
	if etcd.MarkedStore(problem.Root.Marks) != "" { // only the main etcd's members are counted
		return a
	}
	known := map[condition.Program]int{}
	for p := range a.PerComponent {
		if x, ok := r.ReachedOf(cluster.Role(p).Component()); ok {
			known[p], a.Known = x.Known, known
		}
	}
	return a
}

// SplitMinor separates the last problems that are small beside the others: limited trouble
// and risks, unless they could explain a symptom of a worse problem.
func (r *Report) SplitMinor() (major, minor []Problem) {
	n := len(r.Problems)
	for n > 1 && r.isMinor(n-1) {
		n--
	}
	return r.Problems[:n], r.Problems[n:]
}

func (r *Report) isMinor(i int) bool {
	const mostAlike = 3 // small problems in full where there is nothing worse
	small := func(p Problem) bool { return p.Impact.Minor() }
	first, p := r.Problems[0], r.Problems[i]
	// Messages of unmeasured impact may be noise, and must not hide what is known to fail.
	worse := first.Impact.Compare(p.Impact) < 0 && (first.Impact != impact.Unmeasured || first.Status == checks.Critical)
	if !small(p) || !worse && i < mostAlike {
		return false
	}
	for _, q := range r.Problems {
		for _, a := range q.AlsoPossible {
			if !small(q) && a.Check == p.Check && a.Target.Is(p.Target) {
				return false
			}
		}
	}
	return true
}
