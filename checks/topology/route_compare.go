package topology

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/routes"
)

// An obstacle is what stops the connections to a server that runs.
type obstacle int

const (
	firewall     obstacle = iota + 1
	pathMTU               // TCP connects, and large packets are lost
	otherAddress          // the server listens on another of its node's addresses
	noName                // the source cannot resolve the server's name
	noServer              // a kubeconfig names an address that is no API server's
)

// A routeBreak is a failed attempt that the server's being down does not explain.
type routeBreak struct {
	connection.Attempt
	obstacle obstacle
	proven   bool                          // nothing else gives the same observations
	rules    map[string][]connection.Block // that stop it, by node
	listens  string                        // the address of a server that listens on another
}

// A routeFault is the breaks of one kind that have a node in common.
type routeFault struct {
	node   string // empty for a machine that is no node
	breaks []routeBreak
}

// settled is how long a process must have run for a refused connection not to be from before its start.
const settled = time.Minute

type routeMap struct{ routes.Map }

func (m routeMap) any(f func(connection.Attempt) bool) bool {
	return slices.ContainsFunc(m.Attempts, f)
}

// faults compares every failed attempt with the others.
func (m routeMap) faults() (out []routeFault) {
	var breaks []routeBreak
	for _, a := range m.Attempts {
		if b := m.explain(a); b.obstacle != 0 && m.matters(b) {
			breaks = append(breaks, b)
		}
	}
	for len(breaks) > 0 {
		kind := breaks[0].obstacle
		f := routeFault{node: m.commonEnd(slices.DeleteFunc(slices.Clone(breaks), func(b routeBreak) bool { return b.obstacle != kind }))}
		breaks = slices.DeleteFunc(breaks, func(b routeBreak) bool {
			in := b.obstacle == kind && slices.Contains(b.suspects(), f.node)
			if in {
				f.breaks = append(f.breaks, b)
			}
			return in
		})
		out = append(out, f)
	}
	return out
}

// counted reports whether a rule that has matched packets is in the way.
func (b routeBreak) counted() bool { return len(b.rules) > 0 }

// suspects lists the ends at which the obstacle can be, the likelier first.
func (b routeBreak) suspects() []string {
	switch {
	case len(b.rules) > 0:
		return slices.Sorted(maps.Keys(b.rules))
	case b.obstacle == otherAddress:
		return []string{b.To}
	case b.To == "" || b.obstacle == noName:
		return []string{b.From}
	}
	return []string{b.To, b.From}
}

// commonEnd returns the node that has a rule in the way, or else the one that is cut off from the most others,
// or else the one whose etcd member has lost its leader.
func (m routeMap) commonEnd(breaks []routeBreak) string {
	var order []string
	others, ruled, lost := map[string]map[string]bool{}, map[string]int{}, map[string]int{}
	for _, b := range breaks {
		for _, node := range b.suspects() {
			if others[node] == nil {
				order, others[node] = append(order, node), map[string]bool{}
			}
			others[node][b.otherEnd(node)] = true
			ruled[node] += len(b.rules[node])
			if m.leaderless(node) {
				lost[node] = 1
			}
		}
	}
	return slices.MaxFunc(order, func(a, b string) int {
		return cmp.Or(ruled[a]-ruled[b], len(others[a])-len(others[b]), lost[a]-lost[b])
	})
}

func (m routeMap) leaderless(node string) bool {
	has, known := m.HasLeader[node]
	return known && !has
}

func (b routeBreak) otherEnd(node string) string {
	if b.From == node {
		return cmp.Or(b.To, b.Addr)
	}
	return b.From
}

// explain finds the obstacle of an attempt. There is none if it works, or if a dead process or host would look the same.
func (m routeMap) explain(a connection.Attempt) routeBreak {
	b := routeBreak{Attempt: a}
	found := func(o obstacle, proven bool) routeBreak {
		b.obstacle, b.proven = o, proven
		return b
	}
	if b.rules = m.rules(a, connection.Rule.Random); b.counted() && a.Needed {
		return found(firewall, true) // a few connections can get past it
	}
	if b.rules = nil; !a.Dead() {
		return b
	}
	own, seen := m.Nodes[a.To]
	listener, elsewhere := listening(own.Node, a)
	switch a.Failure {
	case collectors.DNSFailure:
		if a.From != "" && m.any(func(x connection.Attempt) bool { return x.Service == a.Service && x.Works() }) {
			return found(noName, true)
		}
	case collectors.TLSTimeout:
		b.rules = m.rules(a, connection.Rule.BySize)
		stalls := m.any(func(x connection.Attempt) bool {
			return x.To == a.To && x.Addr != a.Addr && x.From != x.To && x.Dead() && x.Failure == collectors.TLSTimeout
		})
		local := m.any(func(x connection.Attempt) bool { return x.Addr == a.Addr && x.From == x.To && x.To != "" && x.Works() })
		if a.From != a.To && (a.SmallPackets || b.counted() || stalls && local) {
			// A path loses large packets on every port. If only one stalls, its server may be the slow one.
			otherPortWorks := m.any(func(x connection.Attempt) bool { return x.From == a.From && x.To == a.To && x.Works() })
			return found(pathMTU, b.counted() || (a.SmallPackets && (stalls || local) && !otherPortWorks))
		}
	case collectors.ConnRefused:
		b.rules = m.rules(a, func(r connection.Rule) bool { return r.Rejects() && !r.BySize() })
		switch {
		case seen && listener == nil && elsewhere != nil:
			b.listens, b.rules = elsewhere.Addr, nil
			return found(otherAddress, true)
		case seen && listener == nil:
		case b.counted(), listener != nil && hasSettled(own.Node, listener.PID):
			return found(firewall, true)
		case !seen && a.Service == connection.APIServer && m.Ready[a.To], a.To == "" && m.reachedByOthers(a):
			return found(firewall, false)
		}
	case collectors.NoReaction, collectors.NoRoute:
		b.rules = m.rules(a, func(r connection.Rule) bool { return !r.BySize() })
		switch {
		case seen && listener == nil:
		case b.counted(), m.reachedByOthers(a):
			return found(firewall, true)
		case m.serves(a) || m.hostResponds(a): // a frozen process with a full backlog drops SYNs too
			return found(firewall, m.serves(a) && m.hostResponds(a))
		}
	}
	if b.rules = nil; a.File != "" && a.To == "" && !m.isEndpoint(a) && len(m.ready()) > 0 {
		return found(noServer, false)
	}
	return b
}

// matters reports whether a break is a fault. Many networks close the ports that no component uses, and most
// workstations reach no node at all.
func (m routeMap) matters(b routeBreak) bool {
	if b.Needed || b.obstacle == pathMTU {
		return true
	}
	works, fails := 0, 0
	for _, x := range m.Attempts {
		switch {
		case x.From != b.From || x.Service != b.Service || x.To == "" || x.To == x.From:
		case x.Works():
			works++
		default:
			fails++
		}
	}
	if b.From == "" {
		return b.To != "" && works > fails
	}
	for _, rules := range b.rules { // an API server calls the kubelet of its own node too
		if b.Service == connection.Kubelet && slices.ContainsFunc(rules, func(r connection.Block) bool { return r.NamesPort() && !r.AllowList }) {
			return true
		}
	}
	return b.From != b.To && (works > 0 || m.any(func(x connection.Attempt) bool {
		return x.Addr == b.Addr && x.From != "" && x.From != x.To && x.Works()
	}))
}

func (m routeMap) reachedByOthers(a connection.Attempt) bool {
	return m.any(func(x connection.Attempt) bool { return x.Addr == a.Addr && x.To == a.To && x.Works() })
}

// serves reports whether the server answered by another route.
func (m routeMap) serves(a connection.Attempt) bool {
	switch a.Service {
	case connection.APIServer:
		return m.Ready[a.To]
	case connection.EtcdClient, connection.EtcdPeer:
		return slices.Contains(m.Serving, a.To)
	}
	return false
}

// hostResponds reports whether the same source gets an answer, be it a refusal, from another port of the host.
func (m routeMap) hostResponds(a connection.Attempt) bool {
	return a.To != "" && m.any(func(x connection.Attempt) bool {
		return x.From == a.From && routes.Host(x.Addr) == routes.Host(a.Addr) && (x.Works() || x.Failure == collectors.ConnRefused)
	})
}

// listening returns the node's listener on the address of an attempt, and one on the same port of another address.
func listening(n host.Node, a connection.Attempt) (there, elsewhere *host.Listener) {
	ip := routes.Host(cmp.Or(a.Remote, a.Addr))
	if !n.IsLocal(ip) {
		return nil, nil // the node has lost the address, or is behind NAT
	}
	for i, l := range n.Listeners {
		switch {
		case strconv.Itoa(l.Port) != routes.Port(a.Addr):
		case l.Addr == ip || l.Addr == "0.0.0.0" || l.Addr == "::":
			there = &n.Listeners[i]
		case l.IsControlPlane():
			elsewhere = &n.Listeners[i]
		}
	}
	return there, elsewhere
}

func hasSettled(n host.Node, pid int) bool {
	return slices.ContainsFunc(n.Processes, func(p host.Process) bool {
		return p.PID == pid && !p.Started.IsZero() && n.At.Sub(p.Started) > settled
	})
}

// ready lists the API servers that pass /readyz.
func (m routeMap) ready() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.Ready)), func(node string) bool { return !m.Ready[node] })
}

func (m routeMap) isEndpoint(a connection.Attempt) bool {
	return m.any(func(x connection.Attempt) bool { return x.Shared && x.Addr == a.Addr })
}
