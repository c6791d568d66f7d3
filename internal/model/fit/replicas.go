package fit

import (
	"slices"

	v1 "k8s.io/api/core/v1"
)

// Replicas says how many pods wait for the same change.
type Replicas struct {
	Own int // made from the same template, so that an edit of the pod changes them too
	All int // including those of other workloads, which only an edit of the cluster helps
}

const (
	// mostReplicas bounds the simulation. A change that places this many counts as placing all.
	mostReplicas = 200
	// mostWidened is on how many nodes one change may repeat an edit.
	mostWidened = 10
)

// wanted is how many pods a variant has to place.
func (r Replicas) wanted(v variant) int {
	if slices.ContainsFunc(v.edits, func(e edit) bool { return e.harm == PodOnly }) {
		return min(r.Own, mostReplicas)
	}
	return min(r.All, mostReplicas)
}

// Places returns how many copies of a pod fit without preemption, up to a positive limit.
func (m *Model) Places(pod *v1.Pod, most int) int { return variant{model: m, pod: pod}.places(most) }

// places binds copies of the pod until most are bound or none fits, and returns their number.
func (v variant) places(most int) (placed int) {
	c := v.model.cycle(v.pod)
	nodes, replica := slices.Clone(v.model.nodes), []*podInfo{newPodInfo(v.pod)}
	var r result
	for before := -1; placed > before; {
		before = placed
		for i, n := range nodes {
			r.reset()
			if c.judgeNode(n, &r); len(r.hits) > 0 || r.err != "" {
				continue
			}
			if placed++; placed >= most {
				return placed
			}
			c.move(replica, n, 1)
			nodes[i] = n.with(replica, nil)
		}
	}
	return placed
}

// forAll counts the replicas that a change leaves Pending. An edit of one node is
// repeated on its peers while that places more.
func (r Replicas) forAll(f found, groups []Group) Change {
	v, wanted := f.variant, r.wanted(f.variant)
	if wanted <= 1 {
		return f.change
	}
	placed := v.places(wanted)
	for _, g := range groups {
		if len(f.variant.edits) != 1 || !slices.Contains(g.Nodes, v.edits[0].Object.Name) {
			continue
		}
		for _, node := range g.Nodes[:min(len(g.Nodes), mostWidened)] {
			e, ok := onPeer(v.edits[0], node)
			if !ok || placed == wanted {
				continue
			}
			wider := v.with(e)
			if n := wider.places(wanted); n > placed {
				v, placed = wider, n
			}
		}
	}
	change := f.change
	if more := len(v.edits) - len(f.variant.edits); more > 0 {
		change.Edits = nil
		for _, e := range v.edits {
			change.Edits = append(change.Edits, e.Edit)
		}
		change.Summary, change.Nodes = v.edits[0].text+", and do the same for "+count(more, "similar node"), len(v.edits)
	}
	change.Left = wanted - placed
	return change
}

// onPeer repeats an edit of a node on another.
func onPeer(e edit, node string) (edit, bool) {
	switch {
	case node == e.Object.Name:
	case e.Kind == Uncordon:
		return uncordon(node), true
	case e.Kind == RemoveTaint:
		return removeTaint(node, e.Taint), true
	case e.Kind == AddLabel:
		return label(node, e.Labels), true
	}
	return edit{}, false
}

// byShare lowers requests until all replicas fit on the nodes that lack nothing but room.
func (s *search) byShare(begin variant, replicas int) {
	if replicas <= 1 {
		return
	}
	short, free := map[string]Shortage{}, map[string][]int64{}
	var names []string
	for _, g := range begin.model.judge(begin.pod).Groups {
		if slices.ContainsFunc(g.Failures, func(f Failure) bool { return f.Resource == nil }) {
			continue
		}
		for _, f := range g.Failures {
			name := f.Resource.Name
			if _, ok := short[name]; !ok {
				short[name], names = *f.Resource, append(names, name)
			}
			for _, node := range g.Nodes {
				n := begin.model.nodes[begin.model.byName[node]]
				free[name] = append(free[name], n.allocatable.of(name)-n.used.of(name))
			}
		}
	}
	v := begin
	for _, name := range names {
		x := short[name]
		x.Free = share(free[name], min(replicas, mostReplicas))
		x.ShortBy = x.Requested - x.Free
		lowered := lowerOptions(v.pod, &x, false)
		if x.Free <= 0 || len(lowered) == 0 {
			return
		}
		v = v.with(lowered[0])
	}
	s.offer(v)
}

// share returns the largest request of which n fit into the free amounts.
func share(free []int64, n int) int64 {
	low, high := int64(0), slices.Max(free)
	for low < high {
		mid, fitting := high-(high-low)/2, int64(0)
		for _, x := range free {
			fitting += min(max(0, x)/mid, int64(n))
		}
		if fitting >= int64(n) {
			low = mid
		} else {
			high = mid - 1
		}
	}
	return low
}

// A Resident is a pod on a node.
type Resident struct{ info *podInfo }

// Residents returns the pods on a node.
func (m *Model) Residents(node string) []Resident {
	i, ok := m.byName[node]
	if !ok {
		return nil
	}
	out := make([]Resident, len(m.nodes[i].pods))
	for j, p := range m.nodes[i].pods {
		out[j] = Resident{p}
	}
	return out
}

// FitsInstead reports whether a pod fits on a resident's node once the resident is gone.
func (m *Model) FitsInstead(pod *v1.Pod, r Resident) bool {
	return len(variant{model: m.without(map[*podInfo]bool{r.info: true}), pod: pod, node: r.info.Node}.fits()) > 0
}

// Pod returns the resident's name, labels and owners as a pod without a spec.
func (r Resident) Pod() *v1.Pod {
	p := &v1.Pod{}
	p.Namespace, p.Name, p.Labels, p.OwnerReferences = r.info.pod.Namespace, r.info.Name, r.info.Labels, r.info.pod.OwnerReferences
	return p
}

// Requests returns the resident's request of a resource, in the units of a [Shortage].
func (r Resident) Requests(resource string) int64 {
	if resource == string(v1.ResourcePods) {
		return 1
	}
	return r.info.used.of(resource)
}
