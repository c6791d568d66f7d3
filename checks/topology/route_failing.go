package topology

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/model/subject"
)

//go:embed route_failing.md
var routeFailingDoc string

// RouteFailing tells a broken network path from a dead process, by comparing who reaches whom.
var RouteFailing = &checks.Check{
	ID:        "ha-route-failing",
	Component: collectors.Topology,
	Title:     "no load balancer, firewall, path MTU or packet loss keeps clients from a server that runs",
	Doc:       routeFailingDoc,
	Observes:  condition.PortBlocked,
	Needs:     []collectors.Any{routes.Seen},
	Remedies: []checks.Remedy{{
		Title:   "list the rules that drop or reject packets, and the routes",
		Command: "iptables-save -c | grep -E 'DROP|REJECT' | grep -v KUBE-; nft list ruleset 2>/dev/null | grep -E 'drop|reject'; ip route",
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	}},
	Run: routeFailing,
}

func routeFailing(p *checks.Pass) {
	seen, gap := checks.One(p, routes.Seen)
	if gap != nil {
		p.Unknown(routes.All, gap)
		return
	}
	m := routeMap{seen}
	faults := m.faults()
	for _, f := range faults {
		reportFault(p, m, f)
	}
	hasBlockedCalls := reportBlockedCalls(p, m)
	found, works := reportLoss(p, m) || len(faults) > 0 || hasBlockedCalls, 0
	var endpoints []string
	for _, a := range m.Attempts {
		if a.Shared && !slices.Contains(endpoints, a.Addr) {
			endpoints = append(endpoints, a.Addr)
			found = found || judgeEndpoint(p, m, a.Addr, faults)
		}
		if a.Works() {
			works++
		}
	}
	switch {
	case found, judgeNewConnections(p, m, faults):
	case works < 2:
		p.Nothing(routes.All, "fewer than two routes work from here, so there is nothing to compare")
	case works < len(m.Attempts):
		p.OK(routes.All, "%d of %d routes work; nothing shows that a server runs behind the others, or that they are used", works, len(m.Attempts))
	default:
		p.OK(routes.All, "all %d routes that were tried work", works)
	}
}

// StalledServer names the node of a server whose TLS handshake is taken for a sign of a path MTU fault.
const StalledServer condition.Key = "stalled-server"

func reportFault(p *checks.Pass, m routeMap, f routeFault) {
	first := f.breaks[0]
	t := collectors.Target{Component: collectors.Topology, Name: "routes/" + cmp.Or(f.node, "here"), Node: f.node}
	var v *checks.Verdict
	switch first.obstacle {
	case firewall:
		by := "a firewall or a missing route blocks"
		if len(f.rules()) > 0 {
			by = "a firewall rule blocks"
		}
		v = p.Warn(t, "%s %s %s", by, f.ports(), f.ends()).WithEffect("%s", f.isolation(m)).Note(checks.NoteDetail, "%s", f.symptom(m))
		f.quoteRules(v)
		f.adviseFirewall(v, m)
	case pathMTU:
		t.Name += "/mtu"
		how := "though it completes on the node itself"
		if slices.ContainsFunc(f.breaks, func(b routeBreak) bool { return b.SmallPackets }) {
			how = "and completes with small packets"
		}
		v = p.Warn(t, "large packets are lost %s, because they exceed the path MTU", f.ends()).WithEffect("%s", f.isolation(m)).
			Note(checks.NoteDetail, "on %s, TCP connects, but the TLS handshake stalls, %s", f.ports(), how).Observes(condition.PathMTU)
		f.quoteRules(v)
		f.adviseMTU(v, m)
		for _, b := range f.breaks {
			v.With(StalledServer, b.To)
		}
	case otherAddress:
		t.Name += "/listen"
		v = p.Warn(t, "listens only on %s", first.listens).SaidOf(subject.Process(condition.Program(program(first.Service)), f.node)).
			WithEffect("connections to %s from %s are refused", first.Addr, machines(f.others())).
			OnlyRemedy(
				checks.Remedy{Title: "list the listening addresses", Command: "ss -ltnp", Risk: checks.ReadOnly, Where: effect.Node},
				checks.Remedy{Title: fmt.Sprintf("configure %s to listen on %s", program(first.Service), first.Addr), Where: effect.Node, Risk: checks.Disruptive})
	case noName:
		t.Name += "/dns"
		name := routes.Host(first.Addr)
		v = p.Warn(t, "cannot resolve %s, the address of %s", name, program(first.Service)).SaidOf(subject.Node(f.node)).Quoting(first.Error).
			Observes(condition.DNSFailing).OnlyRemedy(
			checks.Remedy{Title: "see how the name is resolved", Command: "cat /etc/hosts /etc/resolv.conf", Risk: checks.ReadOnly, Where: effect.Node},
			checks.Remedy{Title: "restore the DNS record of " + name + ", or its line in /etc/hosts", Risk: checks.Disruptive},
			checks.Remedy{Title: "check that the name resolves", Command: "getent hosts " + command.Quote(name), Risk: checks.ReadOnly, Where: effect.Node, Role: checks.Verify})
		v.Observation.Says = condition.NamesCause
	case noServer:
		t.Name += "/kubeconfig"
		v = p.Warn(t, "has the server %s, where every connection %s", first.Addr, stage(first.Failure)).
			SaidOf(condition.Ref{Kind: condition.RefFile, Name: first.File, Node: f.node}).Note(checks.NoteDetail, "%s", answer(m.ready())).
			Observes(condition.EndpointWrong).With(condition.File, first.File).OnlyRemedy(
			checks.Remedy{Title: "compare the kubeconfigs' servers", Command: "grep server: {etc *.conf}", Risk: checks.ReadOnly, Where: effect.Node},
			checks.Remedy{Title: "correct the server in {file}, and restart the component that uses it", Risk: checks.Disruptive, Where: effect.Node})
	}
	v.On("", f.node)
	if !slices.ContainsFunc(f.breaks, func(b routeBreak) bool { return b.proven }) {
		v.Flag(condition.Inferred)
	}
	for _, b := range f.breaks {
		v.With(condition.Address, b.Addr)
		if b.Needed || b.Service != connection.EtcdClient && b.From != "" {
			v.Flag(condition.Failure)
		}
		if b.Needed || b.Service != connection.EtcdClient {
			v.With(condition.Server, string(b.Service))
		}
	}
	for _, b := range f.breaks[:min(len(f.breaks), 4)] {
		if b.Failed > 0 {
			v.Saw(routes.Seen, "from "+machines([]string{b.From})+" to "+b.Addr, "the connection "+stage(b.Failure), "", "")
		}
	}
}

// stage completes "the connection ...".
func stage(k collectors.Kind) string {
	if isCertificate(k) {
		return "gets an invalid certificate"
	}
	return cmp.Or(map[collectors.Kind]string{
		collectors.DNSFailure: "fails at the DNS lookup", collectors.NoRoute: "finds no route", collectors.NoReaction: "times out",
		collectors.ConnRefused: "is refused", collectors.TLSTimeout: "stalls in the TLS handshake",
		collectors.ConnClosed: "is closed without an answer", collectors.WrongProtocol: "reaches a server without TLS",
		collectors.GatewayError: "gets a gateway error",
	}[k], "fails")
}

func program(s connection.Service) string {
	if s == connection.EtcdPeer {
		return string(connection.EtcdClient)
	}
	return string(s)
}

func machines(nodes []string) string {
	names := slices.Compact(slices.Sorted(slices.Values(nodes)))
	if len(names) > 0 && names[0] == "" {
		names = append(names[1:], "this machine")
	}
	return checks.List(names, 4)
}

// others lists the ends that are not the fault's node.
func (f routeFault) others() (out []string) {
	for _, b := range f.breaks {
		if end := b.otherEnd(f.node); end != f.node {
			out = append(out, end)
		}
	}
	return out
}

func (f routeFault) ends() string {
	node, others := machines([]string{f.node}), machines(f.others())
	inbound := slices.ContainsFunc(f.breaks, func(b routeBreak) bool { return b.From != f.node })
	outbound := slices.ContainsFunc(f.breaks, func(b routeBreak) bool { return b.From == f.node && b.To != f.node })
	switch {
	case inbound && outbound && len(f.others()) > 1:
		return "between " + node + " and each of " + others
	case inbound && outbound:
		return "between " + node + " and " + others
	case inbound:
		return "from " + others + " to " + node
	case outbound:
		return "from " + node + " to " + others
	}
	return "for local connections"
}

func (f routeFault) ports() string {
	names := map[string]bool{}
	for _, b := range f.breaks {
		names[fmt.Sprintf("%s (%s)", routes.Port(b.Addr), strings.Replace(string(b.Service), "-peer", " peer", 1))] = true
	}
	if len(names) == 1 {
		return "port " + slices.Sorted(maps.Keys(names))[0]
	}
	return "ports " + checks.List(slices.Sorted(maps.Keys(names)), 4)
}

func (f routeFault) symptom(m routeMap) string {
	i := slices.IndexFunc(f.breaks, func(b routeBreak) bool { return b.Dead() })
	if i < 0 {
		return "some of the packets are dropped"
	}
	switch b := f.breaks[i]; {
	case m.reachedByOthers(b.Attempt) || m.serves(b.Attempt):
		return "the connection " + stage(b.Failure) + ", although the server answers by other routes"
	case m.hostResponds(b.Attempt) && b.Failure != collectors.ConnRefused:
		return "the connection " + stage(b.Failure) + ", although other ports of the host answer"
	default:
		return "the connection " + stage(b.Failure)
	}
}

// isolation says that the node's etcd member has no leader, while others have one or it reaches none of them.
func (f routeFault) isolation(m routeMap) string {
	peers := map[string]bool{}
	for _, b := range f.breaks {
		if b.Service == connection.EtcdPeer && b.From != b.To {
			peers[b.otherEnd(f.node)] = true
		}
	}
	othersLead := slices.Contains(slices.Collect(maps.Values(m.HasLeader)), true)
	if !m.leaderless(f.node) || len(peers) == 0 || len(peers) == 1 && !othersLead {
		return ""
	}
	return "the node's etcd member is isolated"
}
