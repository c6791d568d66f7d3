package pending

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/fit"
)

// detail describes the obstacles on the nearest candidate, and names what holds its capacity.
func (g *grouper) detail(x *Group) {
	if len(x.near) == 0 || len(x.Verdict.Blocked) > 0 {
		return
	}
	const most = 2
	var parts []string
	n := x.near[0]
	repels := slices.ContainsFunc(n.Failures, func(f fit.Failure) bool { return f.Term != nil && f.Term.Of == "podAntiAffinity" })
	for _, f := range n.Failures {
		if f.Term != nil && f.Term.Of == "existingPodAntiAffinity" && repels {
			continue // replicas repel each other both ways
		}
		if s := g.obstacle(*x, n, f); len(parts) < most && !mirrorsCordon(f, n) && !slices.Contains(parts, s) {
			parts = append(parts, s)
		}
	}
	x.Detail = strings.Join(parts, "; ")
}

func (g *grouper) obstacle(x Group, n fit.Group, f fit.Failure) string {
	node := n.Nodes[0]
	switch {
	case f.Resource != nil:
		return g.shortage(n, *f.Resource)
	case f.Plugin == fit.NodeUnschedulable:
		return "cordoned: " + checks.List(n.Nodes, 3)
	case f.Taint != nil:
		return "taint " + f.Taint.String() + " is on " + checks.List(n.Nodes, 3)
	case f.Term != nil && f.Term.Of == "nodeSelector":
		return g.labelled(x, n, f.Term.Expression)
	case f.Term != nil && f.Term.TopologyValue != "":
		return f.Detail // it names the domain
	case f.Spread != nil && f.Spread.Value != "":
		return f.Detail + g.counted(x.pod.Namespace, f.Spread.Selector)
	}
	return "on " + node + ", " + f.Detail
}

// defaultMaxPods is that of the KubeletConfiguration.
const defaultMaxPods = 110

func (g *grouper) shortage(n fit.Group, s fit.Shortage) string {
	q := func(n int64) string { return fit.Quantity(s.Name, n) }
	largest := int64(0)
	for _, node := range g.in.World.Nodes {
		if has := node.Status.Allocatable[corev1.ResourceName(s.Name)]; s.Name == string(corev1.ResourceCPU) {
			largest = max(largest, has.MilliValue())
		} else {
			largest = max(largest, has.Value())
		}
	}
	text := fmt.Sprintf("it requests %s %s, but the closest fit, %s, has only %s free of %s allocatable", q(s.Requested), s.Name, n.Nodes[0], q(max(0, s.Free)), q(s.Allocatable))
	switch {
	case s.Name == string(corev1.ResourcePods):
		text = fmt.Sprintf("%s has %d of %d pods", n.Nodes[0], s.Used, s.Allocatable)
		if s.Allocatable < defaultMaxPods {
			text += fmt.Sprintf(" (its kubelet's maxPods or podsPerCore lowers the default of %d)", defaultMaxPods)
		}
	case largest == 0:
		return "no node has any " + s.Name
	case s.Requested > largest:
		return fmt.Sprintf("it requests %s %s, and the largest node has %s", q(s.Requested), s.Name, q(largest))
	case s.Requested > s.Allocatable:
		return text
	}
	nodes := n.Nodes[:min(len(n.Nodes), maxNodes)]
	var top []string
	for _, h := range g.holders(nodes, s.Name) {
		who := h.String()
		if h.Kind == "Node" { // which owns its mirror pods
			who = "the static pods of " + h.Name
		}
		top = append(top, fmt.Sprintf("%s (%s)", who, q(h.amount)))
	}
	if len(top) == 0 {
		return text
	}
	where := "there"
	if len(nodes) > 1 {
		where = "there and on " + checks.Count(len(nodes)-1, "similar node")
	}
	what := "largest " + s.Name + " requests"
	if s.Name == string(corev1.ResourcePods) {
		what = "most pods"
	}
	return fmt.Sprintf("%s; %s %s: %s", text, what, where, strings.Join(top, ", "))
}

// A holding is the sum of a workload's requests on some nodes.
type holding struct {
	Workload
	amount int64
}

// holders returns the workloads that request most of a resource on the nodes. Those with
// less than a tenth of the first are left out.
func (g *grouper) holders(nodes []string, resource string) []holding {
	all := g.sum(nodes, func(r fit.Resident) int64 { return r.Requests(resource) })
	return slices.DeleteFunc(slices.Clone(all), func(h holding) bool { return h.amount < all[0].amount/10 })
}

// sum returns the three workloads whose pods on the nodes weigh most.
func (g *grouper) sum(nodes []string, weight func(fit.Resident) int64) (out []holding) {
	sums := map[Workload]int64{}
	for _, node := range nodes {
		for _, r := range g.model.Residents(node) {
			if n := weight(r); n > 0 {
				p := r.Pod()
				sums[workloadOf(p.Namespace, p.Name, pods.OwnerOf(p))] += n
			}
		}
	}
	for w, n := range sums {
		out = append(out, holding{w, n})
	}
	slices.SortFunc(out, func(a, b holding) int {
		return cmp.Or(cmp.Compare(b.amount, a.amount), strings.Compare(a.String(), b.String()))
	})
	return out[:min(len(out), 3)]
}

// counted names the pods that a spread constraint counts.
func (g *grouper) counted(namespace, selector string) string {
	parsed, err := labels.Parse(selector)
	if err != nil || selector == "" {
		return ""
	}
	var nodes, names []string
	for _, n := range g.in.World.Nodes {
		nodes = append(nodes, n.Name)
	}
	for _, h := range g.sum(nodes, func(r fit.Resident) int64 {
		if p := r.Pod(); p.Namespace == namespace && parsed.Matches(labels.Set(p.Labels)) {
			return 1
		}
		return 0
	}) {
		names = append(names, fmt.Sprintf("%d of %s", h.amount, h.Workload))
	}
	if len(names) == 0 {
		return ""
	}
	return "; the pods that count are " + strings.Join(names, ", ")
}

// labelled says which values the nodes have for the key of a node selector.
func (g *grouper) labelled(x Group, n fit.Group, expression string) string {
	for _, node := range g.runsOn(g.pods[x.pod.ID()]) {
		if slices.Contains(n.Nodes, node) {
			return fmt.Sprintf("%s no longer has the label %s, although it runs a pod of the same template", node, expression)
		}
	}
	key, _, _ := strings.Cut(expression, "=")
	if values := g.values(key); len(values) > 0 {
		return "the nodes' values of " + key + " are " + checks.List(values, 4)
	}
	return "no node has the label " + key
}

func (g *grouper) values(key string) []string {
	values := map[string]bool{}
	for _, n := range g.in.World.Nodes {
		if v, ok := n.Labels[key]; ok {
			values[cmp.Or(v, `""`)] = true
		}
	}
	return slices.Sorted(maps.Keys(values))
}
