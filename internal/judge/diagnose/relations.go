package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

// A relation leads from the entity of a cause to the entities of its effect.
type relation struct {
	name string
	// identity is set if both ends are one thing. That is better evidence than
	// two conditions that merely hold at the same time.
	identity bool
	// move changes the prediction's scope, or reports that there is no such entity.
	move func(*topology, *prediction) bool
}

var (
	same = relation{"the same entity", true, func(*topology, *prediction) bool { return true }}

	component = relation{"the same component", true, func(_ *topology, p *prediction) bool {
		if !p.local {
			p.scope = scope{programs: p.programs}
		}
		return true
	}}

	hosted = relation{"processes that use the resource", false, same.move}

	node = relation{"the same node", false, func(_ *topology, p *prediction) bool {
		p.scope = scope{node: p.node}
		return true
	}}

	cluster = relation{"the cluster", false, func(_ *topology, p *prediction) bool {
		p.scope = scope{}
		return !p.local
	}}

	// A single slow follower slows only itself.
	writePath = relation{"the cluster, from the leader or a majority", false, func(t *topology, p *prediction) bool {
		// Only a leader sends heartbeats, though it may have lost the election that followed.
		led := p.steps == 0 && p.kind == c.MemberStalled && !p.has(c.Inferred)
		all := p.node == "" || led || p.has(c.Leader) || p.has(c.WritePath) || t.leads(p.node) || t.amongMostSlowDisks(p.node)
		return all && cluster.move(t, p)
	}}

	// The member at the far end of every slow link, or all members if no single
	// one is: a majority with fast links waits for nobody.
	distant = relation{"the distant members", false, func(t *topology, p *prediction) bool {
		p.node = t.distantMember(p.source)
		return true
	}}

	// An API server uses the member on its own node, and may use the others.
	stores = relation{"API servers that use the member", false, func(t *topology, p *prediction) bool {
		ownIsFine := slices.ContainsFunc(t.byKind[c.StorageSlow], func(o *observation) bool {
			return o.State == c.Absent && o.node == p.node
		})
		p.scope = scope{programs: []c.Program{c.APIServer}, node: p.node}
		if p.source.Logged || p.steps == 0 && !ownIsFine {
			p.node = ""
		}
		return true
	}}

	// If one of several API servers is down, or is only presumed to be affected,
	// its clients are the components on its node, as kubeadm configures them.
	serves = relation{"clients of the API server", false, func(_ *topology, p *prediction) bool {
		partial := p.steps > 0 && !p.source.includes(c.APIServer) ||
			slices.Contains(notServing, p.kind) && p.source.Status != checks.Critical
		p.scope = scope{node: p.node}
		if p.local = partial && (p.node != "" || p.steps == 0) && !p.source.Logged; !p.local {
			p.node = ""
		}
		return true
	}}
)

// amongMostSlowDisks reports whether a node is one of a majority of members with slow WAL fsyncs. During an election,
// no finding says which of them led.
func (t *topology) amongMostSlowDisks(node string) bool {
	var slow []string
	for _, o := range t.byKind[c.WALFsyncSlow] {
		if o.node != "" && o.Status.Bad() && !slices.Contains(slow, o.node) {
			slow = append(slow, o.node)
		}
	}
	voters := len(t.members)
	for _, o := range t.byKind[c.QuorumLost] {
		voters = cmp.Or(int(o.number(c.Voters)), voters)
	}
	return slices.Contains(slow, node) && len(slow) > 1 && 2*len(slow) > voters
}

func (t *topology) leads(node string) bool {
	return slices.ContainsFunc(t.byKind[c.WALFsyncSlow], func(o *observation) bool {
		return o.node == node && o.Has(c.Leader)
	})
}

func (t *topology) distantMember(from *observation) string {
	links, ends := 0, map[string]int{}
	for _, o := range t.present(c.PeerLatencyHigh) {
		for _, peer := range t.peers(o) {
			links++
			ends[o.node]++
			ends[peer]++
		}
	}
	members := len(t.members)
	for _, peer := range from.Values(c.Peer) {
		if t.members[peer] == "" {
			members++
		}
	}
	for _, member := range append(t.peers(from), from.node) {
		if links > 0 && ends[member] == links && members > 2 && !t.leads(member) {
			return member
		}
	}
	return ""
}
