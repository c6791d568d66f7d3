package pods

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/identity"
)

// mostAffected keeps the record of a healthy run small.
const mostAffected = 100

// unschedulableWorkloads names each workload of some groups whose pods have waited for longer than a rollout explains,
// with its reason.
func unschedulableWorkloads(p *checks.Pass, groups []pods.Group) []string {
	waiting, _ := checks.One(p, pods.Waiting)
	found := map[string]bool{}
	for _, w := range waiting.Pods {
		isInGroups := slices.ContainsFunc(groups, func(g pods.Group) bool { return g.Key == w.Key && g.Cohort == w.Cohort })
		if isInGroups && w.Cause == pods.Unschedulable && waiting.At.Sub(w.Since) >= brief {
			found[fmt.Sprintf("%s (%s)", workloadName(w), w.Key)] = true
		}
	}
	names := slices.Sorted(maps.Keys(found))
	if len(names) > mostAffected {
		return append(names[:mostAffected], fmt.Sprintf("%d more", len(names)-mostAffected))
	}
	return names
}

// markCause records what identifies the problem of some groups of unschedulable pods: the first group's reason, and whose fault that is.
func markCause(p *checks.Pass, v *checks.Verdict, groups []pods.Group) {
	g := groups[0]
	v.With(identity.Reason, string(g.Reasons[0].Kind))
	others := groups[:min(len(groups), mostOtherGroups)]
	if waitersOf(g).EveryNodeClosed {
		v.Flag(identity.OfNodes)
	} else {
		v.With(identity.Workload, workloadsIn(p, g)...)
		others = others[1:]
	}
	for _, other := range others {
		if other.Oldest < brief {
			continue
		}
		for _, workload := range workloadsIn(p, other) {
			v.With(identity.OtherWorkload, string(other.Reasons[0].Kind)+" "+workload)
		}
	}
}

// mostOtherGroups bounds how often the pending pods are searched for one finding.
const mostOtherGroups = 10

func workloadsIn(p *checks.Pass, g pods.Group) []string {
	waiting, _ := checks.One(p, pods.Waiting)
	workloads := map[string]bool{}
	for _, w := range waiting.Pods {
		if isIn(g, w) && len(workloads) < mostAffected {
			workloads[workloadName(w)] = true
		}
	}
	return slices.Sorted(maps.Keys(workloads))
}

func isIn(g pods.Group, w pods.Waiter) bool {
	isAlike := w.Cause == g.Cause && w.Key == g.Key && w.Cohort == g.Cohort && slices.Contains(g.Namespaces, w.Namespace)
	// Several groups can have the same key.
	return isAlike && (w.Owner.Kind != "Deployment" || slices.Contains(g.Deployments, w.Namespace+"/"+w.Owner.Name))
}

// workloadName names the controller of a pod, or else the pod, as "Deployment shop/web".
func workloadName(w pods.Waiter) string {
	return fmt.Sprintf("%s %s/%s", cmp.Or(w.Owner.Kind, "Pod"), w.Namespace, cmp.Or(w.Owner.Name, w.Name))
}

// waitsForPodLimit reports whether some node lacks no resource for a group but room for another pod.
// The scheduler counts a node under each resource that it lacks.
func waitsForPodLimit(g pods.Group) bool {
	full, otherwiseShort := 0, 0
	for _, r := range g.Reasons {
		if r.IsPodLimit() {
			full += r.Nodes
		} else if r.Kind == pods.Resources {
			otherwiseShort += r.Nodes
		}
	}
	return full > otherwiseShort
}
