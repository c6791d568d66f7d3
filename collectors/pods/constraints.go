package pods

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// Constraints are what a pod asks of a node, as far as its view shows: a
// description leaves out affinities, and a row everything.
type Constraints struct {
	View        objects.View
	Selector    labels.Set
	Affinity    *corev1.NodeSelector // required during scheduling
	Tolerations []corev1.Toleration
	Requests    corev1.ResourceList
}

func constraintsOf(p *corev1.Pod) Constraints {
	c := Constraints{
		View: objects.ViewOf(p), Selector: p.Spec.NodeSelector, Tolerations: p.Spec.Tolerations,
		Requests: resourcehelper.PodRequests(p, resourcehelper.PodResourcesOptions{}),
	}
	if a := p.Spec.Affinity; a != nil && a.NodeAffinity != nil {
		c.Affinity = a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	}
	return c
}

// The scheduler's reasons that do not say which constraint is meant.
const (
	notSelected  = "didn't match Pod's node affinity/selector"
	unnamedTaint = "untolerated taint(s)" // of the newest schedulers, and the oldest
)

// MatchesNoNode is the detail of a node selector that is known to match no node.
const MatchesNoNode = "no node matches it"

// Mismatch words the reason of a node that a node selector or a node affinity rules out.
func Mismatch(t fit.Term) string {
	if t.Of == "nodeSelector" {
		return "didn't match node selector " + t.Expression
	}
	return strings.TrimSpace("didn't match required node affinity " + t.Expression)
}

// Explain returns the scheduler's reasons with the constraints behind them, the deciding
// one first. The nodes count only if they are as many as the scheduler saw.
func (w Waiter) Explain(all []*corev1.Node, taints []nodes.Taint) []Reason {
	reasons := slices.Clone(w.Said.Reasons)
	if len(all) < w.Said.Nodes {
		all = nil
	}
	c := w.Constraints
	selected, labelled := c.selected(all)
	for i := range reasons {
		switch r := &reasons[i]; {
		case r.Text == notSelected:
			c.nameTerm(r, all, selected, labelled)
		case r.Text == unnamedTaint:
			c.nameTaints(r, taints, all)
		case r.Kind == Resources:
			r.Detail = c.oversize(corev1.ResourceName(strings.TrimPrefix(r.Text, "insufficient ")), all)
		}
	}
	// The scheduler looks at cordons and taints before selectors, so the nodes that the pod wants may be among those.
	kind := c.closure(selected)
	i := slices.IndexFunc(reasons, func(r Reason) bool { return r.Kind == kind })
	if i < 0 || len(selected) == len(all) {
		return reasons
	}
	first := reasons[i]
	first.Detail = "its node selector " + c.Selector.String() + " leaves no other node"
	return slices.Insert(slices.Delete(reasons, i, i+1), 0, first)
}

// selected returns the nodes that match the node selector, and whether the labels of all are known.
func (c Constraints) selected(nodes []*corev1.Node) (out []*corev1.Node, labelled bool) {
	selector := c.Selector.AsSelectorPreValidated()
	for _, n := range nodes {
		if objects.ViewOf(n) != objects.Whole && n.Labels[corev1.LabelHostname] == "" {
			return nil, false
		}
		if selector.Matches(labels.Set(n.Labels)) {
			out = append(out, n)
		}
	}
	return out, len(nodes) > 0
}

// nameTerm tells a node selector from a node affinity, which the scheduler reports as one.
func (c Constraints) nameTerm(r *Reason, nodes, selected []*corev1.Node, labelled bool) {
	whole := c.View == objects.Whole
	switch {
	case c.View == objects.Row, whole && c.Affinity == nil && len(c.Selector) == 0:
	case c.Affinity != nil && slices.ContainsFunc(c.Affinity.NodeSelectorTerms, func(t corev1.NodeSelectorTerm) bool { return len(t.MatchFields) > 0 }):
		// Each pod of a DaemonSet names its own node.
	case len(c.Selector) == 0, labelled && len(selected) == len(nodes):
		r.Text = Mismatch(fit.Term{Expression: fit.NodeSelectorText(c.Affinity)})
	case whole && c.Affinity == nil, labelled && len(selected) == 0:
		r.Text = Mismatch(fit.Term{Of: "nodeSelector", Expression: c.Selector.String()})
		if labelled && len(selected) == 0 {
			r.Detail = MatchesNoNode
		}
	default:
		r.Detail = "its node selector is " + c.Selector.String()
	}
}

// nameTaints names the taints of the cluster that the pod does not tolerate, unless they are gone.
// Beside other taints, that of the control plane is left out with its nodes.
func (c Constraints) nameTaints(r *Reason, taints []nodes.Taint, all []*corev1.Node) {
	const most = 3
	var names []string
	reserved := func(t corev1.Taint) bool {
		return kube.IsControlPlaneTaint(t.Key) && nodes.Taint{Taint: t}.Keeps(c.Tolerations)
	}
	controlPlane := 0
	for _, n := range all {
		if !n.Spec.Unschedulable && slices.ContainsFunc(n.Spec.Taints, reserved) {
			controlPlane++
		}
	}
	if controlPlane > 0 && controlPlane < r.Nodes {
		r.Nodes -= controlPlane
		taints = slices.DeleteFunc(slices.Clone(taints), func(t nodes.Taint) bool { return reserved(t.Taint) })
	}
	tainted := 0
	var shown []string
	for _, t := range taints {
		if t.Keeps(c.Tolerations) && t.Key != corev1.TaintNodeUnschedulable {
			tainted += t.Nodes
			shown = append(shown, t.ToString())
		}
	}
	if all == nil && tainted > 0 && tainted < r.Nodes { // the other nodes may have other taints
		r.Detail = "the input shows the taint " + strings.Join(shown[:min(len(shown), most)], ", ")
		return
	}
	for _, t := range taints {
		if t.Keeps(c.Tolerations) && t.Key != corev1.TaintNodeUnschedulable && !slices.Contains(names, t.String()) { // a cordon is a reason of its own
			names = append(names, t.String())
		}
	}
	if len(names) > 0 {
		r.Text = "untolerated taint " + strings.Join(names[:min(len(names), most)], ", ")
	}
	if len(names) > most {
		r.Text += fmt.Sprintf(" and %d more", len(names)-most)
	}
}

// closure returns Cordoned or Taint if that keeps the pod off each of some nodes, or else "".
func (c Constraints) closure(some []*corev1.Node) Kind {
	keeps := func(t corev1.Taint) bool {
		return t.Effect != corev1.TaintEffectPreferNoSchedule && nodes.Taint{Taint: t}.Keeps(c.Tolerations)
	}
	switch {
	case len(some) == 0:
	case !slices.ContainsFunc(some, func(n *corev1.Node) bool { return !n.Spec.Unschedulable }):
		return Cordoned
	case !slices.ContainsFunc(some, func(n *corev1.Node) bool { return !slices.ContainsFunc(n.Spec.Taints, keeps) }):
		return Taint
	}
	return ""
}

// oversize says that a request exceeds what any node has, or returns "".
func (c Constraints) oversize(name corev1.ResourceName, nodes []*corev1.Node) string {
	request, most := c.Requests[name], int64(0)
	for _, n := range nodes {
		has := n.Status.Allocatable[name]
		if len(n.Status.Allocatable) == 0 || has.Cmp(request) >= 0 {
			return ""
		}
		if name == corev1.ResourceCPU {
			most = max(most, has.MilliValue())
		} else {
			most = max(most, has.Value())
		}
	}
	switch {
	case len(nodes) == 0:
		return ""
	case most == 0:
		return "no node has any"
	}
	return fmt.Sprintf("it requests %s, and the largest node has %s", request.String(), fit.Quantity(string(name), most))
}
