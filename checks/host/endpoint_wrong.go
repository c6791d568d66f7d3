package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/edit"
)

//go:embed endpoint_wrong.md
var endpointWrongDoc string

// EndpointWrong checks that components connect to the ports that this node's servers listen on.
var EndpointWrong = &checks.Check{
	ID:        "host-endpoint-wrong",
	Component: collectors.Host,
	Title:     "components connect to the ports that this node's servers listen on",
	Doc:       endpointWrongDoc,
	Observes:  condition.EndpointWrong,
	Needs:     []collectors.Any{host.Nodes, host.Named},
	Remedies: []checks.Remedy{
		{Title: "list the listening ports", Command: `ss -ltnp`, Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title:   "correct the address",
			Unless:  "a local proxy belongs there and only needs to be started",
			Command: `vi {file}`,
			Where:   effect.Node,
			Risk:    checks.Disruptive,
			Effect:  effect.EditManifest,
		},
		{Title: "restart {component}", Command: "{restart {component}}", Risk: checks.Disruptive, Cost: effect.Harmless, Then: true},
	},
	Run: endpointWrong,
}

// A dependency is a client's configured addresses for a server.
type dependency struct {
	client, server host.Role
	setting, file  string
	addrs          []string // host:port
}

func endpointWrong(p *checks.Pass) {
	n, ok := inNodeNetwork(p)
	if !ok {
		return
	}
	files, gap := checks.One(p, host.Named)
	if gap := cmp.Or(gap, missedOf(n, "listeners")); gap != nil {
		p.Unknown(self(p), gap)
		return
	}
	deps := localDependencies(n, files)
	if len(deps) == 0 {
		p.Nothing(self(p), "no component is known to connect to a server on this node")
	}
	for _, d := range deps {
		t, served, addrs := roleTarget(p, d.client), ports(n, d.server), strings.Join(d.addrs, ", ")
		if slices.ContainsFunc(d.addrs, func(addr string) bool { return leadsTo(n, addr, served) }) {
			p.OK(t, "connects to %s at %s", d.server, addrs)
			continue
		}
		p.Critical(t, "wrong %s address: %s in %s is %s, but %s listens on port %d",
			d.server, d.setting, d.file, addrs, d.server, served[0]).Saw(host.Named, "server", addrs, "", "").
			With(condition.Role, string(d.client)).With(condition.Server, string(d.server)).
			With(condition.Address, d.addrs...).With(fileKey, d.file).Remedy(correctPort(n, d, served[0], files.Endpoint)...)
	}
}

// correctPort returns the edit that gives a client's only address the server's port.
func correctPort(n host.Node, d dependency, port int, endpoint string) []checks.Remedy {
	name, wrong, _ := net.SplitHostPort(d.addrs[0])
	if len(d.addrs) > 1 || !isOwn(n, name) {
		return nil
	}
	right := net.JoinHostPort(name, strconv.Itoa(port))
	r := checks.Remedy{
		Title: fmt.Sprintf("change the port in %s to %d, which restarts %s", path.Base(d.file), port, d.client),
		Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}
	m, _ := n.Manifest(d.client)
	servers, _ := m.Flag("etcd-servers")
	switch config := strings.TrimPrefix(string(d.client), "kube-"); {
	case d.server == host.Etcd && slices.Equal(hostPorts(servers), d.addrs):
		change := edit.Change{Op: edit.SetFlag, Name: "etcd-servers", Value: strings.Replace(servers, d.addrs[0], right, 1)}
		r.Action = &edit.File{Kind: edit.Manifest, Name: cmp.Or(m.Pod, string(d.client)), Changes: []edit.Change{change}}
	case d.server == host.APIServer && d.file == "/etc/kubernetes/"+config+".conf":
		r.Action = &edit.File{Kind: edit.Kubeconfig, Name: config, Changes: []edit.Change{{Op: edit.SetServer, Name: "https://" + right}}}
	default:
		return nil
	}
	switch {
	case wrong == "2379" || wrong == "6443": // every other client expects the default too
		r.If = fmt.Sprintf("%s is meant to listen on another port than %s", d.server, wrong)
	case d.addrs[0] == endpoint:
		r.Unless = "a load balancer belongs at " + endpoint + ", the control-plane endpoint"
	}
	return []checks.Remedy{r}
}

// isOwn reports whether an address is a loopback one or one that the node's servers advertise. Any other local address
// may be a virtual IP, which moves between nodes.
func isOwn(n host.Node, name string) bool {
	ip := net.ParseIP(name)
	return name == "localhost" || ip.IsLoopback() || ip.IsUnspecified() || slices.Contains(advertisedHosts(n), name)
}

func advertisedHosts(n host.Node) (names []string) {
	if name := n.Flag(host.APIServer, "advertise-address", ""); name != "" {
		names = append(names, name)
	}
	for _, addr := range hostPorts(n.Flag(host.Etcd, "advertise-client-urls", "")) {
		if name, _, err := net.SplitHostPort(addr); err == nil {
			names = append(names, name)
		}
	}
	return names
}

// localDependencies lists the clients whose server addresses are all on this node.
func localDependencies(n host.Node, files host.Files) []dependency {
	m, _ := n.Manifest(host.APIServer)
	etcd := hostPorts(n.Flag(host.APIServer, "etcd-servers", ""))
	all := []dependency{{host.APIServer, host.Etcd, "--etcd-servers", m.Path, etcd}}
	for _, f := range files.Named {
		all = append(all, dependency{f.Role, host.APIServer, "server", f.Path, []string{f.Server}})
	}
	remote := func(addr string) bool {
		name, _, err := net.SplitHostPort(addr)
		// The node that holds the virtual IP is a client of the load balancer like any other, which ha-route-failing checks.
		shared := addr == files.Endpoint || files.Endpoint == "" && len(advertisedHosts(n)) > 0
		return err != nil || !n.IsLocal(name) || shared && !isOwn(n, name)
	}
	return slices.DeleteFunc(all, func(d dependency) bool {
		return d.file == "" || len(n.Args(d.server)) == 0 || len(ports(n, d.server)) == 0 ||
			slices.ContainsFunc(d.addrs, remote)
	})
}

// leadsTo reports whether a local address has one of the server's ports, or a
// listener that may be a proxy for it. A server that is merely down passes.
func leadsTo(n host.Node, addr string, served []int) bool {
	_, text, _ := net.SplitHostPort(addr)
	port, _ := strconv.Atoi(text)
	return slices.Contains(served, port) || isListening(n, port)
}
