package machine

import (
	"cmp"
	"context"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/live/probe"
)

// A route is an attempt that is still to be made.
type route struct {
	connection.Attempt
	plain bool
}

// network connects to everything that the node's control plane depends on, and to the same ports of its peers.
func (s *Source) network(ctx context.Context) (host.Network, *collectors.Gap) {
	n := s.node()
	own := ownAddress(n)
	if !n.InItsNetwork() || own == "" && (s.config.Root != "" || len(n.Of(host.Kubelet)) == 0) {
		return host.Network{}, collectors.Gapf(collectors.OutOfScope, "ktriage is not in the network namespace of a node")
	}
	var members map[string]string
	if len(n.Args(host.Etcd)) > 0 {
		members = s.members(ctx, n)
	}
	routes := plan(n, own, members, s.kubeconfigs(n))
	out := host.Network{Attempts: make([]connection.Attempt, len(routes))}
	var wg sync.WaitGroup
	for i, r := range routes {
		wg.Go(func() {
			tries, etcd := 2, r.Service == connection.EtcdClient || r.Service == connection.EtcdPeer
			if r.Shared {
				tries = connection.SharedTries
			}
			r.Result = probe.Run(ctx, probe.Target{Addr: r.Addr, Plain: r.plain, RequiresClientCert: etcd}, tries)
			out.Attempts[i] = r.Attempt
		})
	}
	wg.Wait()
	var saved string
	byKubeProxy := false                          // an eBPF dataplane translates a cluster IP before the kernel looks for a route
	if s.config.Root == "" && os.Geteuid() == 0 { // now that the rules have counted those packets
		saved = firewall(ctx, strings.Contains(own, ":"))
		out.Rules, out.Filter = connection.ParseRules(saved), connection.ParseTable(saved)
		byKubeProxy = strings.Contains(string(saved), ":KUBE-SERVICES ")
	}
	out.Interface, out.MTU = interfaceOf(own)
	out.LoopbackDown, out.Resolver = loopbackDown(), s.resolver(n)
	if out.Pods = s.podNetwork(n); out.Pods != nil && out.Pods.Veths > 0 {
		out.Pods.NoRouteTo = slices.DeleteFunc(s.destinations(n), func(d host.Destination) bool { return (d.Service && !byKubeProxy) || !lacksRoute(d.IP) })
		out.Pods.Dropped = s.forwardDrop(n, saved, strings.Contains(own, ":"))
	}
	return out, nil
}

// APIServerAddresses returns host:port of the control-plane endpoint, and of the API server that runs on this node. Either may be empty.
func APIServerAddresses(c Config) (endpoint, own string) {
	s := newSource(c, nil)
	n := s.node()
	if files := s.kubeconfigs(n); len(files) > 0 && files[0].Role == "" {
		endpoint = files[0].Server
	}
	if ip := ownAddress(n); ip != "" && len(n.Of(host.APIServer)) > 0 {
		own = net.JoinHostPort(ip, n.Port())
	}
	return endpoint, own
}

// ownAddress returns the address that the node's control plane advertises, if the node has it.
func ownAddress(n host.Node) string {
	peer, _ := firstURL(n.Flag(host.Etcd, "initial-advertise-peer-urls", ""))
	for _, ip := range []string{n.Flag(host.APIServer, "advertise-address", ""), peer.Hostname()} {
		if slices.Contains(n.Addresses, ip) && !net.ParseIP(ip).IsLoopback() {
			return ip
		}
	}
	return ""
}

func firstURL(list string) (u *url.URL, ok bool) {
	first, _, _ := strings.Cut(list, ",")
	if u, err := url.Parse(first); err == nil && u.Port() != "" {
		return u, true
	}
	return &url.URL{}, false
}

// kubeconfigs lists those of the components, and the administrator's, which has the control-plane endpoint.
func (s *Source) kubeconfigs(n host.Node) []host.File {
	files := slices.DeleteFunc(s.files().Named, func(f host.File) bool { return f.Server == "" })
	if admin := s.adminKubeconfig(n); admin.Server != "" {
		files = slices.Insert(files, 0, admin)
	}
	return files
}

func (s *Source) adminKubeconfig(n host.Node) host.File {
	p := distro.Named(string(n.Distribution))
	if p.Node.Kubeconfig == "" {
		return host.File{}
	}
	f := host.File{Path: distro.Path(p.Node.Home, p.Node.Kubeconfig)}
	readKubeconfig(s.at(f.Path), &f)
	return f
}

// plan lists the routes to try. Members are the names of etcd's members by peer URL.
func plan(n host.Node, own string, members map[string]string, kubeconfigs []host.File) []route {
	var out []route
	nodes := map[string]string{} // by IP address or host name
	add := func(r route) {
		name, _, err := net.SplitHostPort(r.Addr)
		if ip := net.ParseIP(name); name == own || name == "localhost" || ip.IsLoopback() {
			r.To = n.Name
		}
		r.From, r.To = n.Name, cmp.Or(r.To, nodes[name])
		switch i := slices.IndexFunc(out, func(x route) bool { return x.Addr == r.Addr }); {
		case err != nil || len(out) == 5*maxPeers:
		case i >= 0:
			out[i].Needed, out[i].File = out[i].Needed || r.Needed, cmp.Or(out[i].File, r.File)
		default:
			r.Shared = r.Shared && r.To == ""
			out = append(out, r)
		}
	}
	// A peer is presumed to serve what this node does, on the same ports.
	ports := func(at string) {
		if u, ok := firstURL(n.Flag(host.Etcd, "advertise-client-urls", "")); ok && !net.ParseIP(u.Hostname()).IsLoopback() {
			add(route{connection.Attempt{Addr: net.JoinHostPort(at, u.Port()), Service: connection.EtcdClient}, u.Scheme == "http"})
		}
		if n.HasAPIServer() {
			add(route{Attempt: connection.Attempt{Addr: net.JoinHostPort(at, n.Port()), Service: connection.APIServer}})
		}
		if len(n.Manifests) > 0 {
			add(route{Attempt: connection.Attempt{Addr: net.JoinHostPort(at, n.Flag(host.Kubelet, "port", "10250")), Service: connection.Kubelet}})
		}
	}
	for _, raw := range slices.Sorted(maps.Keys(members)) {
		if u, ok := firstURL(raw); ok && members[raw] != "" { // a member without a name has never started
			nodes[u.Hostname()] = members[raw]
			local := n.IsLocal(u.Hostname()) || members[raw] == n.ProcessName(host.Etcd)
			if local {
				nodes[u.Hostname()] = n.Name
			}
			add(route{connection.Attempt{Addr: u.Host, Service: connection.EtcdPeer, Needed: !local}, u.Scheme == "http"})
			ports(u.Hostname())
		}
	}
	if own != "" {
		ports(own)
	}
	for raw := range strings.SplitSeq(n.Flag(host.APIServer, "etcd-servers", ""), ",") {
		if u, ok := firstURL(raw); ok {
			add(route{connection.Attempt{Addr: u.Host, Service: connection.EtcdClient, Needed: true}, u.Scheme == "http"})
		}
	}
	for _, f := range kubeconfigs {
		addr := f.Server
		if _, _, err := net.SplitHostPort(addr); err != nil {
			addr = net.JoinHostPort(strings.Trim(addr, "[]"), "443")
		}
		if name, _, _ := net.SplitHostPort(addr); !proxied(name) {
			add(route{Attempt: connection.Attempt{Addr: addr, Service: connection.APIServer, Needed: true, Shared: f.Role == "", File: f.Path}})
		}
	}
	return out
}

// proxied reports whether clients on this machine reach a server through an HTTP proxy, and not directly.
func proxied(server string) bool {
	proxy, err := http.ProxyFromEnvironment(&http.Request{URL: &url.URL{Scheme: "https", Host: server}})
	return err != nil || proxy != nil
}

// maxRuleSet bounds what is read of the filter table.
const maxRuleSet = 8 << 20

// firewall lists the filter table. The kernel has no stable interface for that, so it takes iptables-save, which only reads.
func firewall(ctx context.Context, ipv6 bool) string {
	ctx, cancel := context.WithTimeout(ctx, probe.Within)
	defer cancel()
	name := "iptables-save"
	if ipv6 {
		name = "ip6tables-save"
	}
	for _, dir := range []string{"/usr/sbin/", "/sbin/"} { // not PATH: this runs as root
		cmd := exec.CommandContext(ctx, dir+name, "-c", "-t", "filter")
		cmd.Env = []string{}
		stdout, err := cmd.StdoutPipe()
		if err != nil || cmd.Start() != nil {
			continue
		}
		b, _ := io.ReadAll(io.LimitReader(stdout, maxRuleSet)) // rules only sharpen a finding, so a part will do
		cancel()
		_ = cmd.Wait()
		return redact.Text(string(b))
	}
	return ""
}

func interfaceOf(ip string) (name string, mtu int) {
	all, _ := net.Interfaces() // none on failure
	for _, i := range all {
		addrs, _ := i.Addrs()
		if slices.ContainsFunc(addrs, func(a net.Addr) bool { return strings.HasPrefix(a.String(), ip+"/") }) {
			return i.Name, i.MTU
		}
	}
	return "", 0
}
