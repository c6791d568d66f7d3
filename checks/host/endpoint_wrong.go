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
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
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
		listPorts,
		{
			Title:   "correct the server's address in {file}",
			Unless:  "a local proxy should listen at that address and only needs to be started",
			Command: `vi {file}`,
			Where:   effect.Node,
			Risk:    checks.Disruptive,
			Effect:  effect.EditManifest,
		},
		{Title: "restart {component}", Command: "{restart {component}}", Risk: checks.Disruptive, Cost: effect.Harmless, Then: true},
	},
	Run: endpointWrong,
}

var listPorts = checks.Remedy{Title: "list the listening ports", Command: `ss -ltnp`, Risk: checks.ReadOnly, Where: effect.Node}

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
	g := graph.Of(n, files, p.Now())
	edges := g.Addresses()
	if len(edges) == 0 {
		p.Nothing(self(p), "no component is known to connect to a server on this node")
	}
	for _, e := range edges {
		if v := judge(p, roleTarget(p, e.Program), e); v != nil {
			v.Saw(host.Named, "server", strings.Join(e.Addrs, ", "), "", "").With(condition.Role, string(e.Program)).
				With(condition.Server, string(e.Server)).With(condition.Address, e.Addrs...).Remedy(correctPort(g, e)...)
		}
	}
	for _, e := range g.Probes() {
		v := judge(p, placeNamed(p, string(e.Program)+"/"+e.Setting), e).On(condition.Program(e.Program), n.Name)
		if e.Setting == "readinessProbe" { // the kubelet restarts the container for the others
			v.Status = checks.Warning
		}
		s := setup.Suspect{Setting: e.Setting, At: e.File.Modified}
		for _, phrase := range setup.ProbePhrases(e.Setting) {
			s.Words = append(s.Words, []string{phrase})
		}
		s.Mark(v).OnlyRemedy(listPorts, checks.Remedy{
			Title: "correct the probe or the flag in {file}", Command: `vi {file}`, Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest,
		})
	}
}

// correctPort returns the edit that gives a client's only address the server's port.
func correctPort(g *graph.Graph, d *graph.Edge) []checks.Remedy {
	name, wrong, _ := net.SplitHostPort(d.Addrs[0])
	if len(d.Addrs) > 1 || d.Port == 0 || !g.IsOwn(name) {
		return nil
	}
	right := net.JoinHostPort(name, strconv.Itoa(d.Port))
	r := checks.Remedy{
		Title: fmt.Sprintf("change the port in %s to %d, which restarts %s", path.Base(d.File.Path), d.Port, d.Program),
		Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}
	m, _ := g.Node.Manifest(d.Program)
	servers, _ := m.Flag("etcd-servers")
	switch config := strings.TrimPrefix(string(d.Program), "kube-"); {
	case d.Server == host.Etcd && slices.Equal(graph.HostPorts(servers), d.Addrs):
		change := edit.Change{Op: edit.SetFlag, Name: "etcd-servers", Value: strings.Replace(servers, d.Addrs[0], right, 1)}
		r.Action = &edit.File{Kind: edit.Manifest, Name: cmp.Or(m.Pod, string(d.Program)), Changes: []edit.Change{change}}
	case d.Server == host.APIServer && d.File.Path == "/etc/kubernetes/"+config+".conf":
		r.Action = &edit.File{Kind: edit.Kubeconfig, Name: config, Changes: []edit.Change{{Op: edit.SetServer, Name: "https://" + right}}}
	default:
		return nil
	}
	switch {
	case wrong == "2379" || wrong == "6443": // every other client expects the default too
		r.If = fmt.Sprintf("%s is meant to listen on a port other than %s", d.Server, wrong)
	case d.Addrs[0] == g.Named.Endpoint:
		r.Unless = "a load balancer belongs at " + d.Addrs[0] + ", the control-plane endpoint"
	}
	return []checks.Remedy{r}
}
