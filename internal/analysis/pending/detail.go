package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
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
	s := subjectOf(x.pod)
	if s.pod = g.pods[x.pod.ID()]; s.pod != nil && x.Turn == Unschedulable {
		if old := g.oldPodInTheWay(*x, s); old != nil {
			parts = slices.Insert(parts[:min(1, len(parts))], 0, "the rollout of "+s.workload().String()+" is blocked by its own old pod "+old.Name)
		}
	}
	x.Detail = strings.Join(parts, "; ")
	if cordoned := onlyCordoned(x.Verdict.Groups); len(cordoned) > 0 && !slices.Contains(cordoned, n.Nodes[0]) {
		x.Detail = "only a cordon keeps the pod off " + checks.List(cordoned, 3) + phrase.Prefixed(". Elsewhere, ", x.Detail)
	}
}

// onlyCordoned returns the nodes that nothing but a cordon rules out.
func onlyCordoned(groups []fit.Group) (nodes []string) {
	for _, n := range groups {
		isOther := func(f fit.Failure) bool { return f.Plugin != fit.NodeUnschedulable && !mirrorsCordon(f, n) }
		if len(n.Failures) > 0 && !slices.ContainsFunc(n.Failures, isOther) {
			nodes = append(nodes, n.Nodes...)
		}
	}
	return nodes
}

func (g *grouper) obstacle(x Group, n fit.Group, f fit.Failure) string {
	node := n.Nodes[0]
	switch {
	case f.Resource != nil:
		return g.shortage("pod "+x.pod.ID(), n, *f.Resource)
	case f.Plugin == fit.NodeUnschedulable:
		return "the cordon is on " + checks.List(n.Nodes, 3)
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

func (g *grouper) shortage(who string, n fit.Group, s fit.Shortage) string {
	q := func(n int64) string { return fit.Quantity(s.Name, n) }
	most := largest(g.in.World.Nodes, corev1.ResourceName(s.Name))
	countsPods := s.Name == string(corev1.ResourcePods)
	text := fmt.Sprintf("%s requests %s %s, but the best-fitting node, %s, has only %s free", who, q(s.Requested), s.Name, n.Nodes[0], q(max(0, s.Free)))
	switch {
	case countsPods:
		text = fmt.Sprintf("node %s already has %d of %d pods", n.Nodes[0], s.Used, s.Allocatable)
		if s.Allocatable < defaultMaxPods {
			text += fmt.Sprintf(" (its kubelet's maxPods or podsPerCore lowers the default of %d)", defaultMaxPods)
		}
	case most == 0, s.Requested > most:
		return strings.Replace(oversize(s.Name, s.Requested, most), "the pod", who, 1)
	case s.Requested > s.Allocatable:
		return text + " of " + q(s.Allocatable) + " allocatable"
	}
	nodes := n.Nodes[:min(len(n.Nodes), maxNodes)]
	where := "on " + nodes[0]
	if len(nodes) > 1 {
		where = "in total on " + checks.List(nodes, 3)
	}
	for _, h := range g.holders(nodes, s.Name) {
		switch static := h.Kind == "Node"; { // a Node owns its mirror pods
		case countsPods && static:
		case countsPods:
			return fmt.Sprintf("%s. %s has the most pods (%d %s)", text, h.Workload, h.amount, where)
		case static:
			return fmt.Sprintf("%s. The static pods of %s request the most %s (%s)", text, h.Name, s.Name, q(h.amount))
		default:
			return fmt.Sprintf("%s. %s requests the most %s (%s %s)", text, h.Workload, s.Name, q(h.amount), where)
		}
	}
	return text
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
	return "; the pods that count are " + phrase.And(names)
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

// values is rawValues for a reader.
func (g *grouper) values(key string) []string {
	values := g.rawValues(key)
	for i := range values {
		values[i] = cmp.Or(values[i], `""`)
	}
	return values
}
