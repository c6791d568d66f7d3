package topology

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// table returns a node's filter table. Older captures have only the rules that drop.
func table(n routes.Node) connection.Table {
	if n.Filter == nil {
		return n.Rules
	}
	return n.Filter
}

// rules returns those of a kind that stop an attempt's packets or the replies, at either end.
func (m routeMap) rules(a connection.Attempt, kind func(connection.Rule) bool) map[string][]connection.Block {
	server, err := netip.ParseAddrPort(cmp.Or(a.Remote, a.Addr))
	if err != nil {
		return nil
	}
	client, port := m.source(a), int(server.Port())
	out := map[string][]connection.Block{}
	for _, node := range slices.Compact([]string{a.From, a.To}) {
		var packets []connection.Packet
		add := func(inbound bool, from, to netip.Addr) {
			packets = append(packets, connection.Packet{Inbound: inbound, Src: from, Dst: to, DstPort: port},
				connection.Packet{Inbound: !inbound, Reply: true, Src: to, Dst: from, SrcPort: port})
		}
		if node == a.To {
			add(true, client, server.Addr())
		}
		if node == a.From {
			add(false, client, server.Addr())
		}
		if node == a.From && a.From != a.To && a.Service == connection.EtcdPeer { // etcd's peers connect in both directions
			add(true, server.Addr(), client)
		}
		n := m.Nodes[node]
		for _, p := range packets {
			own, _ := ends(p)
			if a.From == a.To {
				p.Interface = "lo"
			} else if n.Flag(host.APIServer, "advertise-address", "") == own.String() {
				p.Interface = n.Interface
			}
			for _, b := range table(n).Blocks(p) {
				if kind(b.Rule) {
					out[node] = append(out[node], b)
				}
			}
		}
	}
	return out
}

// source returns the address that an attempt came from. It is invalid if unknown, and then matches no rule for a source.
func (m routeMap) source(a connection.Attempt) netip.Addr {
	for _, x := range m.Attempts {
		if a.Local == "" && x.From == a.From && routes.Host(x.Addr) == routes.Host(a.Addr) {
			a.Local = x.Local
		}
	}
	ip, _ := netip.ParseAddr(a.Local)
	return ip
}

func ends(p connection.Packet) (own, peer netip.Addr) {
	if p.Inbound {
		return p.Dst, p.Src
	}
	return p.Src, p.Dst
}

// adviseAccept adds the steps that let the fault's connections through on each node whose rules stop them, and reports
// whether it could. No rule is deleted: nothing shows what else it was meant to keep out.
func (f routeFault) adviseAccept(v *checks.Verdict, m routeMap) bool {
	if !slices.ContainsFunc(f.breaks, routeBreak.counted) {
		return false
	}
	blocks := map[string][]connection.Block{}
	for _, b := range f.breaksOfItsKind(m) {
		for node, bs := range b.rules {
			blocks[node] = append(blocks[node], bs...)
		}
	}
	steps := m.acceptSteps(blocks)
	if steps != nil {
		v.OnlyRemedy(steps...)
	}
	return steps != nil
}

// acceptSteps returns one repair with a step for each node, or nil if any node's command cannot be written.
// A peer that lies in one of the ranges is let through with its whole range.
func (m routeMap) acceptSteps(blocks map[string][]connection.Block, ranges ...netip.Prefix) (steps []checks.Remedy) {
	for _, node := range slices.Sorted(maps.Keys(blocks)) {
		do, undo, ok := accept(table(m.Nodes[node]), blocks[node], ranges)
		if !ok {
			return nil
		}
		steps = append(steps, checks.Remedy{
			Title:   "insert an ACCEPT rule for these connections above the blocking rule; the new rule is not saved across reboots",
			Command: do, Where: effect.Node, On: node, Then: len(steps) > 0, Risk: checks.Disruptive,
			Unless: "the firewall is meant to block these connections",
			Cost:   effect.Cost{GivesUp: "the firewall's protection against these connections"}.UndoneBy(undo),
		})
	}
	return steps
}

// breaksOfItsKind returns the fault's breaks, and those that the same obstacle makes for the same service between other nodes.
// The same rule is often on every node, and a cluster needs all of those connections.
func (f routeFault) breaksOfItsKind(m routeMap) (breaks []routeBreak) {
	for _, other := range m.faults() {
		for _, b := range other.breaks {
			if slices.ContainsFunc(f.breaks, func(own routeBreak) bool { return own.obstacle == b.obstacle && own.Service == b.Service }) {
				breaks = append(breaks, b)
			}
		}
	}
	return breaks
}

// An insertion is an ACCEPT for some peers, in the place of the rule that stops them.
type insertion struct {
	chain  string
	number int
	side   string // -s or -d
	match  string
	from   int // the number of the rule that is moved, or 0 for a new one
}

// accept returns the commands that move up or insert an ACCEPT for each blocked packet, and that take them back. Neither change
// lowers the number of a rule that drops, so each ACCEPT ends up ahead of its rule.
func accept(t connection.Table, blocks []connection.Block, ranges []netip.Prefix) (do, undo string, ok bool) {
	program := "iptables"
	var order []insertion
	peers := map[insertion][]string{}
	for _, b := range blocks {
		_, peer := ends(b.Packet)
		if !peer.IsValid() || peer.Zone() != "" || !command.Usable(b.Chain) || strings.Contains(b.Chain, "{") {
			return "", "", false
		}
		if peer.Is6() {
			program = "ip6tables"
		}
		x := insertionFor(t, b)
		if peers[x] == nil {
			order = append(order, x)
		}
		allowed := peer.String()
		if i := slices.IndexFunc(ranges, func(r netip.Prefix) bool { return r.Contains(peer) }); i >= 0 {
			allowed = ranges[i].String()
		}
		peers[x] = append(peers[x], allowed)
	}
	// A moved rule returns to its number only if nothing was inserted before it went. So the moves come first, from the top.
	slices.SortStableFunc(order, func(a, b insertion) int { return cmp.Compare(uint(a.from-1), uint(b.from-1)) })
	var dos, undos []string
	for _, x := range order {
		spec := x.match
		if x.from == 0 {
			spec = x.side + " " + strings.Join(slices.Compact(slices.Sorted(slices.Values(peers[x]))), ",") + " " + spec
		}
		insert := func(number int) string {
			return fmt.Sprintf("%s -w -I %s %d %s", program, command.Quote(x.chain), number, spec)
		}
		remove := fmt.Sprintf("%s -w -D %s %s", program, command.Quote(x.chain), spec)
		if x.from == 0 {
			dos, undos = append(dos, insert(x.number)), slices.Insert(undos, 0, remove)
		} else {
			dos, undos = append(dos, remove, insert(x.number)), slices.Insert(undos, 0, remove, insert(x.from))
		}
	}
	return strings.Join(dos, " && "), strings.Join(undos, " && "), true
}

func insertionFor(t connection.Table, b connection.Block) insertion {
	x := insertion{chain: b.Chain, number: b.Number}
	if b.Shadowed > 0 {
		if r := t.Chain(b.Chain)[b.Shadowed-1]; pasteable(r) {
			var words []string
			for _, w := range r.Spec {
				words = append(words, command.Quote(w))
			}
			x.from, x.match = b.Shadowed, strings.Join(words, " ")
			return x
		}
	}
	x.side, x.match = "-d", "-p tcp --dport "+strconv.Itoa(b.Packet.DstPort)+" -j ACCEPT"
	if b.Packet.Inbound {
		x.side = "-s"
	}
	if b.Packet.Reply { // a source port must not let new connections in
		x.match = "-p tcp --sport " + strconv.Itoa(b.Packet.SrcPort) + " ! --syn -j ACCEPT"
	}
	return x
}

func pasteable(r connection.Rule) bool {
	return command.Printable(r.String()) && !strings.Contains(r.String(), "{") && !redact.HasStandIn(r.String())
}
