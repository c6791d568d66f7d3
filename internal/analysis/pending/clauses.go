package pending

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// mostRejections is how many rejections a cause names.
const mostRejections = 3

// A pool is the nodes that a cause accounts for. It leaves out those that were never meant for the pod.
type pool struct {
	size int // 0 if unknown
	noun string
}

func poolOf(nodes, controlPlane, otherwiseExcluded int) pool {
	size := nodes - controlPlane - otherwiseExcluded
	switch {
	case size <= 0 || size == nodes:
		return pool{nodes, "node"}
	case otherwiseExcluded == 0:
		return pool{size, "worker node"}
	}
	return pool{size, "eligible node"}
}

// A rejection is some nodes, and the scheduler's reasons that hold for each of them.
type rejection struct {
	nodes   int // 0 if the reason lies with the pod
	reasons []string
}

// describe writes rejections as one sentence: "3 of 5 worker nodes have insufficient cpu, and 2 are cordoned".
func (p pool) describe(rejections []rejection) string {
	var clauses []string
	introduced := false
	for _, r := range rejections[:min(len(rejections), mostRejections)] {
		if r.nodes == 0 {
			clauses = append(clauses, ofPod(r.reasons[0]))
			continue
		}
		clauses, introduced = append(clauses, p.clause(r, introduced)), true
	}
	if len(rejections) > mostRejections {
		clauses = append(clauses, "other reasons rule out the rest")
	}
	if last := len(clauses) - 1; last > 0 {
		clauses[last] = "and " + clauses[last]
	}
	return strings.Join(clauses, ", ")
}

// clause writes one rejection. Once the pool is introduced, a number stands for its nodes.
func (p pool) clause(r rejection, introduced bool) string {
	var predicates []string
	for _, reason := range r.reasons {
		predicates = append(predicates, predicate(reason, r.nodes > 1))
	}
	what := phrase.And(predicates)
	negated := strings.HasPrefix(what, "did") // "all 3 nodes didn't match" could mean that some did
	switch {
	case introduced && r.nodes != p.size:
		return fmt.Sprintf("%d %s", r.nodes, what)
	case r.nodes > p.size:
		return checks.Count(r.nodes, "node") + " " + what
	case r.nodes < p.size, negated && p.size > 1:
		return fmt.Sprintf("%d of %s %s", r.nodes, checks.Count(p.size, p.noun), what)
	case p.size == 1:
		return "the only " + p.noun + " " + what
	case p.size == 2:
		return "both " + p.noun + "s " + what
	}
	return "all " + checks.Count(p.size, p.noun) + " " + what
}

// predicates turn the start of a scheduler's reason into what is said of one node, and of several. The first match counts.
// They keep the scheduler's own words, because operators and scripts search for them.
var predicates = []struct{ start, one, several string }{
	{"insufficient ", "has insufficient ", "have insufficient "},
	{"Too many pods", "has too many pods", "have too many pods"},
	{"cordon", "is cordoned", "are cordoned"},
	{"untolerated taint(s)", "has an untolerated taint", "have untolerated taints"},
	{"untolerated taint", "has the untolerated taint", "have the untolerated taint"},
	{"did not ", "did not ", "did not "},
	{"didn't ", "didn't ", "didn't "},
	{"exceed max volume count", "would exceed max volume count", "would exceed max volume count"},
	{"unavailable due to ", "is unavailable due to ", "are unavailable due to "},
	{"unavailable network", "has an unavailable network", "have an unavailable network"},
	{"disk pressure", "has disk pressure", "have disk pressure"},
	{"memory pressure", "has memory pressure", "have memory pressure"},
	{"pid pressure", "has PID pressure", "have PID pressure"},
	{"no available ", "has no available ", "have no available "},
	{"were ", "is ", "are "},
	{"cannot ", "cannot ", "cannot "},
}

// otherNames are further words by which operators know a reason.
var otherNames = map[string]string{
	"didn't have free ports for the requested pod ports": " (host port in use)",
	"didn't match PersistentVolume's node affinity":      " (volume node affinity conflict)",
}

func predicate(reason string, several bool) string {
	for _, p := range predicates {
		if rest, ok := strings.CutPrefix(reason, p.start); ok && several {
			return p.several + rest + otherNames[reason]
		} else if ok {
			return p.one + rest + otherNames[reason]
		}
	}
	if several {
		return "are ruled out (" + reason + ")"
	}
	return "is ruled out (" + reason + ")"
}

// ofPod completes a reason that is about the pod, and not about nodes.
func ofPod(reason string) string {
	switch first, rest, _ := strings.Cut(reason, " "); first {
	case "pod":
		return "the " + reason
	case "waiting":
		return "the pod is " + reason
	case "persistentvolumeclaim":
		return "PersistentVolumeClaim " + strings.Replace(rest, `" not found`, `" was not found`, 1)
	}
	if strings.HasPrefix(reason, "no nodes available") {
		return "there are " + reason
	}
	return reason
}

// Rejections writes the scheduler's message about a pod as a sentence. The reasons are the result of
// [pods.Waiter.Explain] for the same nodes.
func Rejections(w pods.Waiter, reasons []pods.Reason, nodes []*corev1.Node) string {
	relevant := pods.Relevant(reasons)
	if len(relevant) == 0 {
		return "the scheduler found no node and gave no reason"
	}
	if first := relevant[0]; first.Kind == pods.Placement && strings.HasPrefix(first.Detail, "no node matches") {
		all := pool{max(w.Said.Nodes, first.Nodes), "node"}
		return all.describe([]rejection{{all.size, []string{first.Text}}}) + "; " + first.Detail
	}
	controlPlane := NodesIn(w.Said.Reasons) - NodesIn(reasons) // Explain takes them out of the count of other taints
	unselected := 0
	for _, r := range reasons {
		switch {
		case slices.Contains(relevant, r):
		case kube.IsControlPlaneTaint(r.TaintKey()):
			controlPlane += r.Nodes
		default:
			unselected += r.Nodes
		}
	}
	p := poolOf(w.Said.Nodes, controlPlane, unselected)
	var rejections []rejection
	var details []string
	for _, r := range relevant {
		if len(rejections) > 0 && r.Nodes > 0 && r.Nodes == p.size && rejections[0].nodes == p.size {
			rejections[0].reasons = append(rejections[0].reasons, r.Text)
		} else {
			rejections = append(rejections, rejection{r.Nodes, []string{r.Text}})
		}
		switch {
		case r.Detail == "":
		case r.Kind == pods.Resources: // only a request that exceeds every node has a detail
			name := corev1.ResourceName(strings.TrimPrefix(r.Text, "insufficient "))
			details = append(details, oversize(string(name), amount(w.Constraints.Requests, name), largest(nodes, name)))
		default:
			details = append(details, strings.Replace(r.Detail, "its node selector", "the node selector", 1))
		}
	}
	text := p.describe(rejections)
	if p.size > 0 && len(rejections) > 1 && NodesIn(relevant) > p.size && rejections[0].nodes < p.size {
		text += " (a node can have several reasons)"
	}
	if n := NodesIn(relevant); n > 0 && n < p.size {
		text += ", and the scheduler does not say why it ruled out the rest"
	}
	return strings.Join(append([]string{text}, details...), "; ")
}

// NodesIn returns how many nodes the reasons count in all.
func NodesIn(reasons []pods.Reason) (n int) {
	for _, r := range reasons {
		n += r.Nodes
	}
	return n
}

// amount returns a resource in the unit of [fit.Quantity].
func amount(list corev1.ResourceList, name corev1.ResourceName) int64 {
	return fit.Amount(name, list[name])
}

// largest returns the most of a resource that any node can allocate.
func largest(nodes []*corev1.Node, name corev1.ResourceName) (most int64) {
	for _, n := range nodes {
		most = max(most, amount(n.Status.Allocatable, name))
	}
	return most
}

// oversize describes a request that exceeds every node.
func oversize(resource string, requested, largest int64) string {
	if largest == 0 {
		return "no node has any " + resource
	}
	return fmt.Sprintf("the pod requests %s %s, but the largest node has only %s", fit.Quantity(resource, requested), resource, fit.Quantity(resource, largest))
}
