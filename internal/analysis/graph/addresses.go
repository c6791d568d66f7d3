package graph

import (
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Listen is an address on which a program's flags make it listen.
type Listen struct {
	Flag  string // that has the host
	Host  string // empty for all addresses
	Port  int    // 0 if it is turned off
	To    setup.Referent
	Plain bool // without TLS
}

// Listens returns those of a program.
func Listens(n *host.Node, r host.Role) (out []Listen) {
	for i := range setup.Table() {
		switch row := &setup.Table()[i]; {
		case host.Role(row.Program) != r:
		case row.To == setup.Bind:
			flags := row.Names()
			port, _ := strconv.Atoi(n.Flag(r, flags[1], row.Default))
			out = append(out, Listen{flags[0], n.Flag(r, flags[0], ""), port, row.To, false})
		case row.To >= setup.ClientURLs && row.To <= setup.OtherURLs:
			for _, u := range strings.Split(n.Flag(r, row.Names()[0], ""), ",") {
				if name, port := split(HostPorts(u)[0]); port > 0 {
					out = append(out, Listen{row.Names()[0], name, port, row.To, strings.HasPrefix(u, "http:")})
				}
			}
		}
	}
	return out
}

// Ports returns the ports of a program, or of a service that is the whole control plane.
func Ports(n *host.Node, r host.Role) (ports []int) {
	if r.Whole() {
		port, _ := strconv.Atoi(n.Service.Port)
		return []int{port}
	}
	for _, l := range Listens(n, r) {
		if l.Port > 0 && !slices.Contains(ports, l.Port) {
			ports = append(ports, l.Port)
		}
	}
	return ports
}

// HostPorts splits comma-separated URLs into their host:port parts. Other items are returned unchanged.
func HostPorts(value string) []string {
	items := strings.Split(value, ",")
	for i, item := range items {
		if u, err := url.Parse(item); err == nil && u.Host != "" {
			items[i] = u.Host
		}
	}
	return items
}

func split(addr string) (name string, port int) {
	name, text, _ := net.SplitHostPort(addr)
	port, _ = strconv.Atoi(text)
	return name, port
}

// accepts reports whether a listener on one address may get connections to another. A host name may be any address.
func accepts(bound, dialed string) bool {
	b, d := net.ParseIP(bound), net.ParseIP(dialed)
	return b == nil || b.IsUnspecified() || b.Equal(d) || b.IsLoopback() && (d == nil || d.IsUnspecified())
}

// Addresses resolves the clients whose servers' addresses are all on this node.
func (g *Graph) Addresses() (edges []*Edge) {
	add := func(f *host.File, setting string, server host.Role, addrs []string) {
		if f.Path == "" || len(g.Node.Args(server)) == 0 || slices.ContainsFunc(addrs, g.isRemote) {
			return
		}
		e := &Edge{Program: f.Role, Setting: setting, File: f, Server: server, Addrs: addrs, Stale: g.stale(setup.OnChange, f)}
		if g.connect(e, true); e.State != Unknown {
			edges = append(edges, e)
		}
	}
	for i := range setup.Table() {
		switch row := &setup.Table()[i]; row.To {
		case setup.EtcdServers:
			client, flag := host.Role(row.Program), row.Names()[0]
			m, _ := g.Node.Manifest(client)
			add(&host.File{Role: client, Path: m.Path}, "--"+flag, host.Etcd, HostPorts(g.Node.Flag(client, flag, "")))
		case setup.Kubeconfig:
			for _, f := range g.named(row.Program, row.Names()[0]) {
				add(f, "server", host.APIServer, []string{f.Server})
			}
		}
	}
	return edges
}

// connect resolves an edge if one of its addresses is the server's by its flags, even if that is down, or has a listener that may
// be a proxy. Older captures lack the number of a named port, which then matches any.
func (g *Graph) connect(e *Edge, asClient bool) {
	own, addrs := g.Node.Of(e.Server), strings.Join(e.Addrs, ", ")
	var nearest *Listen
	var samePort bool
	var reached []string
	for _, addr := range e.Addrs {
		found := false
		name, port := split(addr)
		listens := Listens(&g.Node, e.Server)
		for i := range listens {
			if l := &listens[i]; l.Port > 0 && (l.To <= setup.ClientURLs || !asClient) {
				found = found || accepts(l.Host, name) && (l.Port == port || port == 0)
				if nearest == nil || l.Port == port && !samePort {
					nearest, samePort = l, l.Port == port || port == 0
				}
			}
		}
		for _, l := range g.Node.Listeners {
			forOthers := asClient && len(own) > 0 && l.PID == own[0].PID && slices.Contains(Ports(&g.Node, e.Server), port)
			found = found || l.Port == port && accepts(l.Addr, name) && !forOthers
		}
		if found {
			reached = append(reached, addr)
		}
	}
	const wrong = "wrong %s address: %s in %s is %s, but %[1]s listens on "
	switch {
	case nearest == nil:
	case len(reached) > 0:
		e.is(Resolves, "connects to %s at %s", e.Server, strings.Join(reached, ", "))
	case samePort:
		e.is(NoListener, wrong+"%[5]s (--%s)", e.Server, e.Setting, e.File.Path, addrs, nearest.Host, nearest.Flag)
		e.Flags = []string{nearest.Flag}
	default:
		e.Port = nearest.Port
		e.is(NoListener, wrong+"port %[5]d", e.Server, e.Setting, e.File.Path, addrs, e.Port)
		if row, _ := setup.Lookup(condition.Program(e.Server), nearest.Flag); row.Default != strconv.Itoa(e.Port) {
			flag := row.Names()[len(row.Names())-1]
			e.Detail, e.Flags = e.Detail+" (--"+flag+")", []string{flag}
		}
	}
}

// isAPIServer reports whether an address is that of this node's API server itself. A proxy may have certificates of its own.
func (g *Graph) isAPIServer(addr string) bool {
	name, port := split(addr)
	l := Listens(&g.Node, host.APIServer)[0]
	return g.IsOwn(name) && l.Port == port && accepts(l.Host, name)
}

// isRemote includes a virtual IP: the node that holds it is a client of the load balancer like any other.
func (g *Graph) isRemote(addr string) bool {
	name, port := split(addr)
	shared := addr == g.Named.Endpoint || g.Named.Endpoint == "" && len(g.advertised()) > 0
	return port == 0 || !g.Node.IsLocal(name) || shared && !g.IsOwn(name)
}

// IsOwn reports whether an address is a loopback one or one that the node's servers advertise. Any other local address
// may be a virtual IP, which moves between nodes.
func (g *Graph) IsOwn(name string) bool {
	ip := net.ParseIP(name)
	return name == "localhost" || ip.IsLoopback() || ip.IsUnspecified() || slices.Contains(g.advertised(), name)
}

func (g *Graph) advertised() []string {
	names := strings.Fields(g.Node.Flag(host.APIServer, "advertise-address", ""))
	for _, addr := range HostPorts(g.Node.Flag(host.Etcd, "advertise-client-urls", "")) {
		if name, port := split(addr); port > 0 {
			names = append(names, name)
		}
	}
	return names
}
