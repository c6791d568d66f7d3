package graph

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// Probes returns, for each static pod, the first HTTP probe that its program cannot answer: by address, scheme or path.
func (g *Graph) Probes() (edges []*Edge) {
	for _, r := range host.Components {
		m, _ := g.Node.Manifest(r)
		file := &host.File{Role: r, Path: m.Path, Modified: m.Modified}
		// Unless the pod runs by this manifest, only its flags say what would listen. A sidecar or a variable can add to that.
		if (len(g.Node.Of(r)) == 0 || g.newer(file)) && !flagsDecide(m) {
			continue
		}
		for _, probe := range host.ProbeFields {
			if e := g.probe(m, &Edge{Program: r, Setting: probe, File: file, Server: r}); e.Broken() {
				edges = append(edges, e)
				break
			}
		}
	}
	return edges
}

func flagsDecide(m host.Manifest) bool {
	_, file := m.Flag("config-file")
	for name := range m.Fields {
		if name == host.SidecarsField || strings.HasPrefix(name, "env.ETCD_LISTEN_") || name == "env.ETCD_CONFIG_FILE" {
			return false
		}
	}
	return m.Fields != nil && !file
}

func (g *Graph) probe(m host.Manifest, e *Edge) *Edge {
	addr, path, _ := strings.Cut(strings.TrimSuffix(m.Probes[e.Setting], " with headers"), "/")
	colon := strings.LastIndexByte(addr, ':')
	if colon < 0 || !g.Node.IsLocal(addr[:colon]) {
		return e
	}
	addr = net.JoinHostPort(addr[:colon], cmp.Or(m.Ports[addr[colon+1:]], addr[colon+1:]))
	e.Addrs = []string{addr}
	if g.connect(e, false); e.Broken() {
		names, values := g.probedFlags(e.Program)
		e.Flags = names
		return e.is(NoListener, "%s in %s goes to %s, where %s does not listen", e.Setting, m.Path, addr, e.Program).because("%s has %s", e.Program, values)
	}
	name, port := split(addr)
	own := slices.DeleteFunc(Listens(&g.Node, e.Program), func(l Listen) bool { return l.Port != port || !accepts(l.Host, name) })
	if len(own) != 1 || port == 0 {
		return e
	}
	served := map[bool]string{true: "HTTP", false: "HTTPS"}[own[0].Plain]
	if scheme := m.Fields[e.Setting+".scheme"]; scheme != "" && scheme != served {
		return e.is(NoListener, "%s in %s has the scheme %s, but %s serves %s on %s", e.Setting, m.Path, scheme, e.Program, served, addr)
	}
	if !serves(e.Program, path) {
		return e.is(NoListener, "%s in %s requests /%s, which %s does not serve", e.Setting, m.Path, path, e.Program)
	}
	return e
}

// serves reports whether a program may have a handler for a path, in any version. Sources: etcd's etcdhttp, and
// k8s.io/apiserver's pkg/server/{healthz,routes}.
func serves(r host.Role, path string) bool {
	path, _, _ = strings.Cut(path, "?")
	first, _, _ := strings.Cut(path, "/")
	known := []string{"healthz", "statusz", "flagz", "configz", "api", "apis", "openapi", "openid", ".well-known", "logs"}
	if r == host.Etcd {
		known = []string{"health", "members", "raft", "v2", "v3"}
	}
	return slices.Contains(append(known, "", "livez", "readyz", "metrics", "version", "debug"), first)
}

// probedFlags names and describes the flags that say where a program answers its probes.
func (g *Graph) probedFlags(r host.Role) (names []string, values string) {
	var flags []string
	for i := range setup.Table() {
		if row := &setup.Table()[i]; host.Role(row.Program) == r && (row.To == setup.Bind || row.To == setup.ProbeURLs) {
			for _, name := range row.Names() {
				names = append(names, name)
				if value := g.Node.Flag(r, name, ""); value != "" {
					flags = append(flags, "--"+name+"="+value)
				} else {
					flags = append(flags, "no --"+name)
				}
			}
		}
	}
	return names, strings.Join(flags, " and ")
}
