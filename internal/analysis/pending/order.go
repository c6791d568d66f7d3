package pending

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/impact"
)

// sortGroups orders groups as a report orders problems. Those that need nobody's help come last.
func sortGroups(groups []Group) {
	slices.SortStableFunc(groups, func(a, b Group) int { return strings.Compare(a.key, b.key) })
	impact.Sort(groups, Group.impact, func(a, b Group) int { return patience[a.Turn] - patience[b.Turn] })
}

// patience has the turns in which pods move on by themselves, or are held on purpose.
var patience = map[Turn]int{Scheduler: 1, Preemption: 1, Starting: 1, Gate: 2, Deletion: 3}

// Waiters describes the group's pods for an assessment of their impact.
func (g Group) Waiters() impact.Waiters {
	w := impact.Waiters{Pods: g.Pods, Lasted: g.Oldest.Duration()}
	if g.Turn == Starting && !g.Since.IsZero() { // an old pod does not make a new outage chronic
		w.Lasted -= g.span.latest.Sub(g.Since)
	}
	namespaces := map[string]bool{}
	for o := range g.owners {
		namespaces[o.Namespace] = true
	}
	w.Namespaces = slices.Sorted(maps.Keys(namespaces))
	w.EveryNodeClosed = len(g.Reasons) > 0 && !slices.ContainsFunc(g.Reasons, func(k pods.Kind) bool { return !k.ClosesNode() })
	if g.By == controllers.ByQuota {
		w.Blames = condition.QuotaExceeded
	}
	return w
}

func (g Group) impact() impact.Impact {
	x := g.Waiters().Impact()
	switch {
	case g.Failing() && !g.Grace().Waiting():
	case patience[g.Turn] > 0:
		x.Level = impact.Risk
	case g.Turn == NoScheduler && g.pod.Scheduler == corev1.DefaultSchedulerName:
		x.Level = impact.Unavailable
	}
	return x
}
