package pending

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/internal/model/fit"
)

// Includes reports whether a group has one of some workloads, which are named as "Deployment shop/web" or "Pod shop/web".
// Every group includes an empty list.
func (g Group) Includes(workloads []string) bool {
	for w := range g.owners {
		if slices.Contains(workloads, cmp.Or(w.Kind, "Pod")+" "+w.Namespace+"/"+w.Name) {
			return true
		}
	}
	return len(workloads) == 0
}

// mostAdmitted is how many rejected workloads one plan edits. A new policy often rejects all those of a namespace.
const mostAdmitted = 20

// Peers returns a group with its changes for each of the first few other workloads that have a group's cause.
func (t Table) Peers(g Group) (peers []Group) {
	if g.refused != nil {
		seen := []Workload{g.refused.subject().workload()}
		for _, r := range g.alike {
			if w := r.subject().workload(); !slices.Contains(seen, w) && len(seen) < mostAdmitted {
				seen = append(seen, w)
				peer, _ := t.Rejected(r.ID())
				peers = append(peers, peer)
			}
		}
		return peers
	}
	for _, sample := range g.samples {
		isOther := sample.pod.Namespace != g.pod.Namespace || sample.pod.Owner != g.pod.Owner
		if isOther && sample.pod.Cohort == g.pod.Cohort {
			peer, _ := t.Advise(sample.pod.ID())
			peers = append(peers, peer)
		}
	}
	return peers
}

// EditsOnlyItsWorkload reports whether a group's first change is one that [Group.Cover] can repeat for another workload.
func (g Group) EditsOnlyItsWorkload() bool {
	if len(g.Changes) == 0 {
		return false
	}
	c := g.Changes[0]
	return c.hasOnlyActions() && (c.complies || c.rollsInPlace || c.Harm == fit.PodOnly)
}

// Cover returns the group with a first change that also repairs a peer, if that needs the same sort of change.
func (g Group) Cover(peer Group) Group {
	if !g.EditsOnlyItsWorkload() || !peer.EditsOnlyItsWorkload() {
		return g
	}
	own, other := g.Changes[0], peer.Changes[0]
	if other.rollsInPlace && other.Unless != "" { // to stop its only replica is a decision of its own
		return g
	}
	isSameKind := func(a, b fit.Edit) bool { return a.Kind == b.Kind }
	if own.keepsRollout == other.keepsRollout && own.rollsInPlace == other.rollsInPlace && slices.EqualFunc(own.Edits, other.Edits, isSameKind) {
		g.Changes = slices.Clone(g.Changes)
		g.Changes[0].further = append(slices.Clip(own.further), other)
	}
	return g
}
