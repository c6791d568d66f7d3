package pending

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// A correction is a copy of a pod without its typos, and the changes of its spec that lead there.
type correction struct {
	pod     *corev1.Pod
	changes []edit.Change
	// what has a phrase for each typo, such as "the cpu request of container web from 500 to 500m".
	what []string
	// cuts are the requests among them.
	cuts []fit.Edit
}

// correctTypos returns the change that corrects the obvious typos in a pod's requests and selectors, if it then fits.
func (g *grouper) correctTypos(x Group, s subject) []Change {
	c := correction{pod: s.pod.DeepCopy()}
	g.correctRequests(&c, s)
	if len(g.runsOn(s.pod)) == 0 { // otherwise the selector has worked, and a node has lost its label
		g.correctNodeSelector(&c)
		g.correctNodeAffinity(&c)
		c.tolerateRenamedTaint()
	}
	node, fits := g.model.Destination(c.pod)
	if len(c.changes) == 0 || !fits {
		return nil
	}
	summary := "correct " + strings.Join(c.what, ", and ") + " in " + s.holder()
	wanted := min(max(1, replicas(x).Own), mostSimulated)
	left := wanted - g.model.Places(c.pod, wanted)
	if left > 0 {
		summary += stillPending(left)
	}
	change := s.patch(summary, c.changes...).unless("the present value is intended, and a node for it is yet to be added")
	change.Harm, change.Node, change.Edits, change.Left = fit.PodOnly, node, c.cuts, left
	change.keepsRollout = true
	return []Change{change}
}

// mostSimulated is how many replicas stand for all.
const mostSimulated = 200

// intendedAmount returns what a request was meant to be, if it has the wrong unit: 500 for 500m, or 512Gi for 512Mi.
// Smaller numbers, such as 64 cores, are what some pods really need.
func intendedAmount(name corev1.ResourceName, amount int64) (text string, intended int64, isTypo bool) {
	text, intended, count := inSmallerUnit(name, amount)
	if name == corev1.ResourceCPU {
		return text, intended, count >= 100 || count == 50
	}
	return text, intended, count >= 100 && count < 1000
}

// inSmallerUnit reads the number of an amount with the next smaller unit. count is that number, or 0 if it is not whole.
func inSmallerUnit(name corev1.ResourceName, amount int64) (text string, smaller, count int64) {
	const gibibyte, gigabyte = 1 << 30, 1_000_000_000
	switch {
	case name == corev1.ResourceCPU && amount%1000 == 0:
		return fmt.Sprint(amount/1000, "m"), amount / 1000, amount / 1000
	case name == corev1.ResourceMemory && amount%gibibyte == 0:
		return fmt.Sprint(amount/gibibyte, "Mi"), amount >> 10, amount / gibibyte
	case name == corev1.ResourceMemory && amount%gigabyte == 0:
		return fmt.Sprint(amount/gigabyte, "M"), amount / 1000, amount / gigabyte
	}
	return "", 0, 0
}

// runsWith reports whether a pod of the subject's workload runs with a request of a quarter of an amount, or up to all of it.
func (g *grouper) runsWith(s subject, name corev1.ResourceName, most int64) bool {
	isModestSibling := func(r fit.Resident) bool {
		requested := r.Requests(string(name))
		return requested > 0 && requested >= most/4 && requested <= most && r.Pod().Namespace == s.ns && pods.OwnerOf(r.Pod()) == s.owner
	}
	return s.templated() && slices.ContainsFunc(g.in.World.Nodes, func(node *corev1.Node) bool {
		return slices.ContainsFunc(g.model.Residents(node.Name), isModestSibling)
	})
}

// farBeyond is how many times a request must exceed the largest node or the quota to count as a typo (heuristic).
const farBeyond = 8

func (g *grouper) correctRequests(c *correction, s subject) {
	for _, container := range podedit.Containers(&c.pod.Spec) { // it shares its maps with the pod
		for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
			requests, limits := container.Resources.Requests, container.Resources.Limits
			written := requests[name]
			from := amount(requests, name)
			text, to, isTypo := intendedAmount(name, from)
			room := largest(g.in.World.Nodes, name)
			isFarBeyond := isTypo && from >= farBeyond*room
			grewThousandfold := from >= farBeyond/2*room && g.runsWith(s, name, to)
			if !isFarBeyond && !grewThousandfold {
				continue
			}
			requests[name] = quantityOf(name, to)
			c.what = append(c.what, fmt.Sprintf("the %s request of container %s from %s to %s", name, container.Name, &written, text))
			c.changes = append(c.changes, podedit.Set(container.Path+".resources.requests."+string(name), text))
			c.cuts = append(c.cuts, fit.Edit{Kind: fit.LowerRequest, Resource: string(name), Container: container.Name, From: from, To: to})
			if text, _, isTypo := intendedAmount(name, amount(limits, name)); isTypo {
				c.what[len(c.what)-1] += " (with its limit)"
				c.changes = append(c.changes, podedit.Set(container.Path+".resources.limits."+string(name), text))
			}
		}
	}
}
