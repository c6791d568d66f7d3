package judge

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// credentialDrifts returns the faulty certificates, kubeconfigs and keys of the kubeadm nodes, if anything is wrong.
func (r Result) credentialDrifts() drift.List {
	if len(r.Diagnosis.Problems) == 0 {
		return nil
	}
	nodes := r.KubeadmNodes()
	var visited []string
	for _, n := range nodes {
		visited = append(visited, n.Name)
	}
	var all drift.List
	for _, n := range nodes {
		if !r.hasWrongClock(n.Name) {
			all = append(all, drift.OfCredentials(n.Plan(r.clusterOf(n, nodes)), visited)...)
		}
	}
	if trust, found := pki.PlanTrust(nodes); found {
		all = append(all, drift.OfTrust(trust, visited))
	}
	return all
}

// hasWrongClock reports whether a node's clock was measured to be off. Its certificates may then be right.
func (r Result) hasWrongClock(node string) bool {
	return slices.ContainsFunc(r.Findings, func(f checks.Finding) bool {
		if isMeasuredSkew := f.Observation.Kind == c.ClockSkew && !f.Observation.Logged; !isMeasuredSkew || f.Status != checks.Critical {
			return false
		}
		_, on := diagnose.Locate(f)
		return on == "" || on == node
	})
}

// clusterOf collects what the run knows about a node from elsewhere.
func (r Result) clusterOf(n *pki.Node, nodes []*pki.Node) pki.Cluster {
	cluster := pki.Cluster{Healthy: r.LastHealthy()}
	cluster.Replicas = slices.DeleteFunc(pki.Servers(nodes), func(other *pki.Node) bool { return other == n })
	for _, view := range r.Viewpoints() {
		if config, _ := kubeadm.Stored.One(view); config.Known {
			cluster.Config = config.Cluster
		}
		if own, _ := host.Nodes.One(view); own.Name == n.Name {
			peers, gap := host.Peers.One(view)
			cluster.HasNoPeers = gap == nil && len(peers) == 0
		}
		served, _ := inventory.Served.Answers(view)
		for _, answer := range served {
			cluster.Served = append(cluster.Served, answer.Value)
		}
	}
	for _, f := range r.Findings {
		if !f.Status.Bad() || f.Observation.Over() {
			continue
		}
		if quotesOwnError(f) {
			for _, quote := range f.Quotes {
				cluster.Errors = append(cluster.Errors, quote.Text)
			}
		}
		_, on := diagnose.Locate(f)
		if f.Observation.Kind == c.CertNameMismatch && (on == n.Name || r.isOfBalancer(f, nodes)) {
			cluster.Wanted = append(cluster.Wanted, f.Values(c.SAN)...)
		}
	}
	return cluster
}

// isOfBalancer reports whether a finding is about an API server's own certificate, as a TCP load balancer passes it on.
// Every API server needs the balancer's name.
func (r Result) isOfBalancer(f checks.Finding, nodes []*pki.Node) bool {
	isOfNode := func(name string) bool {
		return slices.ContainsFunc(nodes, func(n *pki.Node) bool { return n.Name == name || n.IsLocal(name) })
	}
	if _, on := diagnose.Locate(f); on != "" || slices.ContainsFunc(f.Values(c.SAN), isOfNode) {
		return false
	}
	return slices.ContainsFunc(r.Viewpoints(), func(view *collectors.Snapshot) bool {
		chain, gap := inventory.Served.Of(view, f.Target)
		return gap == nil && slices.ContainsFunc(nodes, func(n *pki.Node) bool { return n.IsOfAPIServer(chain) })
	})
}

// quotesOwnError reports whether a finding quotes how a component, or ktriage itself, was refused by the control plane.
// Other quotations can hold text that a workload has chosen, which must not decide what a certificate is issued for.
func quotesOwnError(f checks.Finding) bool {
	programs, _ := diagnose.Locate(f)
	is := func(kind c.Kind) bool { return f.Observation.Kind == kind || f.Observation.Blames == kind }
	isOfWorkload := f.Target.Component == collectors.Pods || f.Target.Component == collectors.Webhooks
	switch {
	case isOfWorkload, slices.Contains(programs, c.Workload):
		return false
	case is(c.CertNameMismatch):
		return slices.Contains(f.Values(c.Server), string(c.APIServer)) || f.Observation.Kind == c.APIUnreachable
	}
	return is(c.RBACDenied) || is(c.KubeletUnreachable) || is(c.ReachKubeletsFails) || f.Has(c.Denied)
}
