package pods

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
)

// mostAffected keeps the record of a healthy run small.
const mostAffected = 100

// unschedulableWorkloads names each workload whose pods have waited for longer than a rollout explains, with its reason.
func unschedulableWorkloads(p *checks.Pass) []string {
	waiting, _ := checks.One(p, pods.Waiting)
	found := map[string]bool{}
	for _, w := range waiting.Pods {
		if w.Cause == pods.Unschedulable && waiting.At.Sub(w.Since) >= brief {
			found[fmt.Sprintf("%s %s/%s (%s)", cmp.Or(w.Owner.Kind, "Pod"), w.Namespace, cmp.Or(w.Owner.Name, w.Name), w.Key)] = true
		}
	}
	names := slices.Sorted(maps.Keys(found))
	if len(names) > mostAffected {
		return append(names[:mostAffected], fmt.Sprintf("%d more", len(names)-mostAffected))
	}
	return names
}

// waitsForPodLimit reports whether some node lacks no resource for a group but room for another pod.
// The scheduler counts a node under each resource that it lacks.
func waitsForPodLimit(g pods.Group) bool {
	full, otherwiseShort := 0, 0
	for _, r := range g.Reasons {
		if r.Text == "Too many pods" {
			full += r.Nodes
		} else if r.Kind == pods.Resources {
			otherwiseShort += r.Nodes
		}
	}
	return full > otherwiseShort
}
