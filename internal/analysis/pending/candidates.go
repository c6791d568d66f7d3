package pending

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// A standing says how far nodes are from being meant for a pod.
type standing int

const (
	open         standing = iota // full, cordoned or down, but meant for it
	tainted                      // by an administrator
	unselected                   // they lack a label, a device or the pod's volume
	foreign                      // tainted and unselected
	controlPlane                 // reserved for it
)

// candidates returns the groups of nodes that are most nearly meant for the pod. What
// keeps it off the others explains nothing.
func (g *grouper) candidates(v fit.Verdict, p *corev1.Pod) (near []fit.Group) {
	homes := g.runsOn(p)
	if len(homes) > 0 { // looking for them among all nodes is too slow to repeat for each replica
		t, _ := templateOf(p)
		key := replica{t, g.model.Key(p)}
		if known, ok := g.near[key]; ok {
			return known
		}
		defer func() { g.near[key] = near }()
	}
	standings := make([]standing, len(v.Groups))
	wantsControlPlane := true // if it selects no other node
	for i, n := range v.Groups {
		standings[i] = standingOf(n)
		wantsControlPlane = wantsControlPlane && (standings[i] == controlPlane || slices.ContainsFunc(n.Failures, deselects))
		if standings[i] != open && slices.ContainsFunc(homes, func(node string) bool { return slices.Contains(n.Nodes, node) }) &&
			!slices.ContainsFunc(n.Failures, func(f fit.Failure) bool { return f.Volume != nil }) {
			standings[i] = open // the taint or the label is newer than its siblings
		}
	}
	for i, n := range v.Groups {
		if wantsControlPlane && standings[i] == controlPlane && !slices.ContainsFunc(n.Failures, deselects) {
			standings[i] = tainted
		}
	}
	for i, n := range v.Groups {
		if standings[i] == slices.Min(standings) {
			near = append(near, n)
		}
	}
	return near
}

func standingOf(n fit.Group) standing {
	s := open
	for _, f := range n.Failures {
		switch t := f.Taint; {
		case t != nil && kube.IsControlPlaneTaint(t.Key):
			return controlPlane
		case t != nil && !kube.IsManagedTaint(t.Key) && t.Key != corev1.TaintNodeUnschedulable:
			s = tainted
		}
	}
	if slices.ContainsFunc(n.Failures, deselects) {
		s += unselected
	}
	return s
}

func deselects(f fit.Failure) bool {
	return f.Plugin == fit.NodeAffinity || f.Plugin == fit.NodeName || lacksDevice(f) || pods.Shorten(f.Reason).VolumeElsewhere()
}

// lacksDevice reports whether a node has none of an extended resource.
func lacksDevice(f fit.Failure) bool {
	return f.Resource != nil && f.Resource.Allocatable == 0 && strings.Contains(f.Resource.Name, "/")
}

// mirrorsCordon reports whether a failure is the taint that comes with the cordon of its nodes.
func mirrorsCordon(f fit.Failure, n fit.Group) bool {
	return f.Plugin != fit.NodeUnschedulable && f.Taint != nil && f.Taint.Key == corev1.TaintNodeUnschedulable &&
		slices.ContainsFunc(n.Failures, func(f fit.Failure) bool { return f.Plugin == fit.NodeUnschedulable })
}

// Candidates returns the nodes that are meant for the group's pods, by what keeps the pods off them.
func (g Group) Candidates() []fit.Group { return g.near }

// CountObstacles returns how many things keep the example off its nearest candidate node, or 0 if the model does not say.
func (g Group) CountObstacles() int {
	var counts []int
	for _, n := range g.near {
		own := slices.DeleteFunc(slices.Clone(n.Failures), func(f fit.Failure) bool { return mirrorsCordon(f, n) })
		counts = append(counts, len(own))
	}
	if len(counts) == 0 {
		return 0
	}
	return slices.Min(counts)
}

func (g Group) isCandidate(node string) bool {
	return slices.ContainsFunc(g.near, func(n fit.Group) bool { return slices.Contains(n.Nodes, node) })
}

// A template identifies the pods that a controller made from the same spec.
type template struct{ namespace, kind, name, revision string }

// A replica identifies the pods of a template that are alike to the scheduler.
type replica struct {
	template
	key string
}

func templateOf(p *corev1.Pod) (template, bool) {
	o := metav1.GetControllerOfNoCopy(p)
	if o == nil || o.Kind == "DaemonSet" { // each of whose pods names its node
		return template{}, false
	}
	return template{p.Namespace, o.Kind, o.Name, p.Labels[appsv1.ControllerRevisionHashLabelKey]}, true
}

// runsOn returns the nodes on which pods of the same template run.
func (g *grouper) runsOn(p *corev1.Pod) []string {
	if t, ok := templateOf(p); ok {
		return g.homes()[t]
	}
	return nil
}

func (g *grouper) findHomes() map[template][]string {
	homes := map[template][]string{}
	for _, p := range g.pods {
		if t, ok := templateOf(p); ok {
			homes[t] = nil
		}
	}
	for _, n := range g.in.World.Nodes {
		for _, r := range g.model.Residents(n.Name) {
			t, _ := templateOf(r.Pod())
			if nodes, waits := homes[t]; waits && len(nodes) < maxNodes && !slices.Contains(nodes, n.Name) {
				homes[t] = append(nodes, n.Name)
			}
		}
	}
	return homes
}
