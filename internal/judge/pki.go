package judge

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/function"
)

// KubeadmNodes returns the credentials of each kubeadm node that a viewpoint has read.
func (r Result) KubeadmNodes() (nodes []*pki.Node) {
	for _, view := range r.Viewpoints() {
		n, gap := host.Nodes.One(view)
		if gap != nil || slices.ContainsFunc(nodes, func(x *pki.Node) bool { return x.Name == n.Name }) {
			continue
		}
		files, _ := host.Named.One(view) // without them, it is not taken for a kubeadm node
		tails, _ := host.Ends.One(view)
		if node := pki.Of(n, files, tails, view.At); node != nil {
			node.Tokens, _ = host.Tokens.One(view)
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// gradeLostEndpoint makes a missing SAN critical if the nodes' own kubeconfigs have used that name. Otherwise it may be a name that
// only one user's kubeconfig has. Reads fail once no API server has the name.
func (r Result) gradeLostEndpoint(f *checks.Finding) {
	if f.Observation.Kind != c.CertNameMismatch || f.Status != checks.Warning {
		return
	}
	servers := pki.Servers(r.KubeadmNodes())
	lacking := slices.DeleteFunc(slices.Clone(servers), func(n *pki.Node) bool { return !slices.Contains(f.Values(c.SAN), n.LostEndpoint()) })
	switch {
	case len(lacking) == 0:
	case len(lacking) >= max(len(servers), len(r.Entities().Of(collectors.APIServer))):
		stop(f, function.Read)
	default:
		revise.Grade(f, checks.Critical, "the cluster's own kubeconfigs use that name")
	}
}
