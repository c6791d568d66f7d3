// Package routes gathers who reaches whom, on which port, from all the viewpoints of a run.
package routes

import (
	"cmp"
	"encoding/json"
	"net"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/access"
)

// All is the target of facts about the routes as a whole.
var All = collectors.Target{Component: collectors.Topology, Name: "routes"}

// A Map holds the attempts of a run, and what is known of their ends.
type Map struct {
	Attempts []connection.Attempt
	// Front holds the timed connections to the kubeconfig's address, if that may be a load balancer of the API servers.
	Front connection.Attempt
	// Nodes are those that were seen from within.
	Nodes map[string]Node
	// Ready says for each API server whose /readyz is known whether it passes. One that is known to be down does not.
	Ready map[string]bool
	// Serving lists the nodes whose etcd member answered by any route.
	Serving []string
	// HasLeader says for each node whose etcd member was asked whether it has a leader.
	HasLeader map[string]bool
	// Names are the nodes by IP address.
	Names map[string]string
	// Flows is what each node sent to each IP address during the window, if its counters were collected.
	Flows map[string]map[string]host.Flow
	// FailingCalls are the pods behind the webhooks and APIServices that the API server fails to call.
	FailingCalls []Call
}

// A Node is one that was seen from within.
type Node struct {
	host.Node
	host.Network
}

// probes tell a bad backend from a bad moment, and a stalled handshake from a stalled server.
var probes = &collectors.Fact[connection.Result]{
	ID:    "routes.probes",
	Doc:   "new connections to the load balancer of the API servers, and to any of them whose TLS handshake stalled",
	Needs: []collectors.Any{apiserver.Attempts, apiserver.Instances, access.Via},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		as, gap := apiserver.Attempts.One(s)
		if gap != nil {
			return nil, gap
		}
		var out []collectors.Target
		if isBalanced(as) || mayBeBalanced(s, as) {
			out = append(out, probeOf(""))
		}
		for _, a := range as[1:] {
			if !a.Instance.Own && a.Gap.TargetFailed() && a.Gap.Kind == collectors.TLSTimeout {
				out = append(out, probeOf(a.Instance.Address()))
			}
		}
		return out, nil
	},
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: t.Addr}}
	},
	Read: func(rs []collectors.Answered) (r connection.Result, err error) {
		err = json.Unmarshal(rs[0].Body, &r)
		return r, err
	},
}

// isBalanced reports whether several API servers are known behind the kubeconfig's address.
func isBalanced(as []apiserver.Attempt) bool {
	return len(as) > 2 && !slices.ContainsFunc(as, func(a apiserver.Attempt) bool { return a.Instance.Own })
}

// mayBeBalanced reports whether the kubeconfig's address works, and is neither an API server's own nor an access proxy's.
// A load balancer can have a dead backend even if only one API server is known, or none.
func mayBeBalanced(s *collectors.Snapshot, as []apiserver.Attempt) bool {
	fleet, _ := apiserver.Instances.One(s)
	path, _ := access.Via.One(s)
	isInstance := slices.ContainsFunc(fleet.Known, func(i apiserver.Instance) bool { return i.Address() == fleet.Address() })
	return as[0].Outcome.Reached() && fleet.Address() != "" && !isInstance && path.Proxy() == access.NoProxy
}

func probeOf(addr string) collectors.Target {
	return collectors.Target{Component: collectors.APIServer, Name: addr, Addr: "probe://" + addr}
}

// Seen is the Map of the requests to the API. A run replaces it with that of all its viewpoints: see [Given].
var Seen = &collectors.Fact[Map]{
	ID:      "routes.map",
	Doc:     "every attempt to connect to a control-plane port: its source, its destination, and the stage at which it failed",
	Needs:   []collectors.Any{apiserver.Attempts, apiserver.Instances, apiserver.Ways, cluster.Version, probes},
	Targets: collectors.Single(All),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (Map, error) {
		if _, gap := probes.Of(s, probeOf("")); gap != nil && gap.Reason == collectors.Malformed {
			return Map{}, gap
		}
		return Of(s), nil
	},
}

// Given returns a fact that stands for [Seen].
func Given(m Map) *collectors.Fact[Map] {
	return &collectors.Fact[Map]{
		ID: Seen.ID, Targets: Seen.Targets,
		Derive: func(*collectors.Snapshot, collectors.Target) (Map, error) { return m, nil },
	}
}

// Of combines viewpoints. Each snapshot holds the facts of the API, of a node, or both.
func Of(views ...*collectors.Snapshot) Map {
	m := Map{Nodes: map[string]Node{}, Ready: map[string]bool{}, HasLeader: map[string]bool{}, Names: map[string]string{}, Flows: map[string]map[string]host.Flow{}}
	for _, s := range views {
		m.addNode(s)
	}
	for _, s := range views {
		m.addAPI(s)
	}
	for i := range m.Attempts {
		m.name(&m.Attempts[i])
	}
	return m
}

func (m *Map) addNode(s *collectors.Snapshot) {
	n, gap := host.Nodes.One(s)
	network, netGap := host.Connections.One(s)
	if _, known := m.Nodes[n.Name]; gap != nil || netGap != nil || known {
		return
	}
	m.Nodes[n.Name] = Node{n, network}
	if span, gap := host.Loads.One(s); gap == nil {
		m.Flows[n.Name] = span.Flows()
	}
	for _, a := range network.Attempts {
		if ip := net.ParseIP(Host(a.Addr)); a.To == n.Name && ip.IsGlobalUnicast() {
			m.Names[ip.String()] = n.Name
		}
		m.Attempts = append(m.Attempts, a)
	}
	health, _ := host.Health.One(s)
	for _, e := range health {
		switch {
		case e.Role == host.APIServer && strings.Contains(e.URL, "/readyz"):
			m.Ready[n.Name] = e.Healthy()
		case e.Role == host.Etcd && e.Status != 0:
			m.Serving = append(m.Serving, n.Name)
		}
	}
}

func (m *Map) addAPI(s *collectors.Snapshot) {
	nodes, _ := cluster.NodeSummary.One(s)
	for ip, name := range nodes.Addresses {
		m.Names[ip] = name
	}
	contacts, _ := etcd.Reached.Answers(s)
	for _, c := range contacts {
		if c.Value.By != "" && c.Target.Node != "" {
			m.Serving = append(m.Serving, c.Target.Node)
		}
	}
	as, gap := apiserver.Attempts.One(s)
	if gap != nil {
		return
	}
	ways, _ := apiserver.Ways.One(s)
	for _, w := range ways {
		if _, known := m.Ready[w.Target.Name]; !known && w.Target.Name != "" && w.Gap == nil {
			m.Ready[w.Target.Name] = w.Health.OK
		}
	}
	here, _ := host.Nodes.One(s)
	add := func(a connection.Attempt, outcome apiserver.Attempt, probed string) {
		a.From, a.Service, a.Result = here.Name, connection.APIServer, resultOf(outcome.Gap)
		if _, versionGap := cluster.Version.One(s); a.Shared && a.Dead() && versionGap == nil {
			a.Tries++ // another request got through
		}
		if r, gap := probes.Of(s, probeOf(probed)); gap == nil && r.Tries > 0 && (probed != "" || isBalanced(as)) {
			a.Result = r
		}
		// The node's own attempt is as good, unless only this one verified the certificate.
		switch i := slices.IndexFunc(m.Attempts, func(x connection.Attempt) bool { return x.From == a.From && x.Addr == a.Addr }); {
		case a.Tries == 0:
		case i < 0:
			m.Attempts = append(m.Attempts, a)
		case a.Shared && a.Failed > 0 && !a.Dead() && m.Attempts[i].Works():
			m.Attempts[i].Result = a.Result
		}
	}
	fleet, _ := apiserver.Instances.One(s)
	front := kube.ServerAddress(fleet.Server)
	if r, gap := probes.Of(s, probeOf("")); gap == nil && mayBeBalanced(s, as) && !m.Front.Split().IsUneven() {
		m.Front = connection.Attempt{From: here.Name, Addr: front, Service: connection.APIServer, Shared: true, Result: r}
	}
	for _, a := range as[1:] {
		i := a.Instance
		m.Names[i.Host] = cmp.Or(m.Names[i.Host], i.Name)
		if _, known := m.Ready[i.Name]; !known && (i.Pod.ReportedUnready() || a.By == "" && a.Outcome.Down()) {
			m.Ready[i.Name] = false
		}
		if !i.Own || i.Address() == front {
			if cert, gap := apiserver.Certificate.Of(s, collectors.Target{Component: collectors.APIServer, Name: i.Name}); gap == nil {
				defer m.setSerial(i.Address(), cert.Serial)
			}
			add(connection.Attempt{To: i.Name, Addr: i.Address()}, a, i.Address())
		}
		if i.Address() == front {
			front = ""
		}
	}
	if front != "" {
		add(connection.Attempt{Addr: front, Shared: true}, as[0], "")
	}
}

func (m *Map) setSerial(addr, serial string) {
	for i, a := range m.Attempts {
		if a.Addr == addr && a.Works() && a.Serials == nil {
			m.Attempts[i].Serials = []string{serial}
		}
	}
}

// resultOf describes one of ktriage's requests. It has no tries if the request says nothing about the route.
func resultOf(g *collectors.Gap) connection.Result {
	switch {
	case apiserver.OutcomeOf(g).Reached(), g.TargetFailed() && g.Kind == collectors.ResponseTimeout:
		return connection.Result{Tries: 1}
	case g.TargetFailed() && g.Kind != "", g.Hop == "" && g.Kind == collectors.GatewayError:
		return connection.Result{Tries: 1, Failed: 1, Failure: g.Kind, Error: g.Detail}
	}
	return connection.Result{}
}

// name replaces the names of etcd members with those of nodes, and recognises an endpoint that is only a node's other name.
func (m *Map) name(a *connection.Attempt) {
	if node := cmp.Or(m.Names[Host(a.Addr)], m.Names[Host(a.Remote)]); node != "" {
		own := slices.ContainsFunc(m.Attempts, func(x connection.Attempt) bool {
			return !x.Shared && x.Service == a.Service && x.Addr == cmp.Or(a.Remote, a.Addr)
		})
		if !a.Shared || own { // or else a load balancer runs on that node
			a.To, a.Shared = node, false
		}
	}
}

// Logged adds a connection that a component on a node has just logged as failed. An attempt of ktriage's own is more recent, and
// only learns from it that the route is used.
func (m *Map) Logged(node, addr string, failure collectors.Kind) {
	service := map[string]connection.Service{
		"2379": connection.EtcdClient, "2380": connection.EtcdPeer, "6443": connection.APIServer, "10250": connection.Kubelet,
	}[Port(addr)]
	switch i := slices.IndexFunc(m.Attempts, func(a connection.Attempt) bool { return a.From == node && a.Addr == addr }); {
	case i >= 0:
		m.Attempts[i].Needed = true
	case service != "" && node != "" && m.Names[Host(addr)] != "":
		m.Attempts = append(m.Attempts, connection.Attempt{
			From: node, To: m.Names[Host(addr)], Addr: addr, Service: service, Needed: true,
			Result: connection.Result{Tries: 1, Failed: 1, Failure: failure},
		})
	}
}

// Host returns the host of host:port, or "".
func Host(addr string) string {
	name, _, _ := net.SplitHostPort(addr)
	return name
}

// Port returns the port of host:port, or "".
func Port(addr string) string {
	_, port, _ := net.SplitHostPort(addr)
	return port
}
