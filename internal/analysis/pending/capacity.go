package pending

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// move returns the change that evicts the pods in the way. The model has shown that they fit on other nodes.
func (g *grouper) move(e fit.Edit) Change {
	c := Change{Cost: effect.Cost{Undo: effect.Needless, Restarts: checks.Count(len(e.Pods), "other pod")}}
	var evictions []*edit.Eviction
	for _, pod := range e.Pods {
		i := slices.IndexFunc(evictions, func(eviction *edit.Eviction) bool { return eviction.Namespace == pod.Namespace })
		if i < 0 {
			i = len(evictions)
			evictions = append(evictions, &edit.Eviction{Namespace: pod.Namespace})
		}
		evictions[i].Pods = append(evictions[i].Pods, pod.Name)
	}
	for _, eviction := range evictions {
		c.repair = append(c.repair, evict(eviction).titled("move the pods in namespace "+eviction.Namespace))
	}
	return c
}

func evict(e *edit.Eviction) line {
	isUnusable := func(name string) bool { return !command.Usable(name) }
	return line{action: e, withheld: isUnusable(e.Namespace) || slices.ContainsFunc(e.Pods, isUnusable)}
}

// lostByMoving names the workloads that have no pod while theirs moves.
func (g *grouper) lostByMoving(moved []*corev1.Pod) (lost string) {
	for _, p := range moved {
		if w := workloadOf(p.Namespace, p.Name, pods.OwnerOf(p)); g.siblingsOf(w).running == 1 {
			lost = and(lost, "the only replica of "+w.String()+" until its replacement is ready")
		}
	}
	return lost
}

// missingCapacity says how much room the group lacks, if nothing else keeps it off the nearest node. Only a person can
// add nodes, or decide which workload needs less.
func (g *grouper) missingCapacity(x Group) []Change {
	isOther := func(f fit.Failure) bool { return f.Resource == nil || lacksDevice(f) }
	if len(x.near) == 0 || len(x.Verdict.Blocked) > 0 || slices.ContainsFunc(x.near[0].Failures, isOther) {
		return nil
	}
	nearest := x.near[0]
	short := *nearest.Failures[0].Resource
	inWords := func(n int64) string { return fit.Quantity(short.Name, n) + " " + short.Name }
	countsPods := short.Name == string(corev1.ResourcePods)
	isOversized := oversized(x, short.Name)
	var summary string
	switch {
	case x.pod.Owner.Kind == "DaemonSet" && countsPods:
		summary = "make room for one more pod on node " + nearest.Nodes[0] + "; none of its pods can move without a loss"
	case x.pod.Owner.Kind == "DaemonSet" && !isOversized:
		summary = fmt.Sprintf("free %s on node %s; not enough of its pods can move without a loss", inWords(short.ShortBy), nearest.Nodes[0])
	case countsPods:
		summary = "add a node with room for " + checks.Count(x.Pods, "more pod") + "; lower requests do not help"
	case isOversized:
		return []Change{{
			Summary:       fmt.Sprintf("add a node with at least %s allocatable, or lower the request of %s", inWords(short.Requested), subjectOf(x.pod).holder()),
			lacksCapacity: true,
		}}
	default:
		summary = fmt.Sprintf("add capacity for %s of %s; the best-fitting node lacks %s", checks.Count(x.Pods, "pod"), inWords(short.Requested), inWords(short.ShortBy))
		if x.Pods > 1 && len(x.owners) <= 1 {
			summary += ", and all need " + inWords(short.Requested*int64(x.Pods))
		}
	}
	top := g.holders(nearest.Nodes[:min(len(nearest.Nodes), maxNodes)], short.Name)
	if i := slices.IndexFunc(top, func(h holding) bool { return h.Kind != "Node" }); i >= 0 && !countsPods {
		summary += fmt.Sprintf("; or lower the replicas or requests of %s, which holds %s", top[i].Workload, inWords(top[i].amount))
	}
	return []Change{{Summary: summary, lacksCapacity: true}}
}

func (c Change) cutsRequest() bool {
	return slices.ContainsFunc(c.Edits, func(e fit.Edit) bool { return e.Kind == fit.LowerRequest })
}

// quantityOf is the inverse of amount.
func quantityOf(name corev1.ResourceName, n int64) resource.Quantity {
	if name == corev1.ResourceCPU {
		return *resource.NewMilliQuantity(n, resource.DecimalSI)
	}
	return *resource.NewQuantity(n, resource.BinarySI)
}
