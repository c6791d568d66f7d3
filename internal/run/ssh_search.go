package run

import (
	"context"
	"net"
	"net/url"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/report"
)

// search captures the control-plane nodes if the API server does not list them. unlisted says why it does not.
func (t *tour) search(ctx context.Context, api collectors.Source, unlisted *collectors.Gap) {
	if len(t.recorded) > 0 {
		var names []string
		for _, m := range t.recorded {
			names = append(names, m.Name)
		}
		t.try(ctx, host.FromRecord, names)
	} else {
		t.followServer(ctx, api, unlisted)
	}
	isCandidate := func(n nodeCapture) bool { return n.Gap == nil || n.Gap.Reason != collectors.OutOfScope }
	if !slices.ContainsFunc(t.nodes, isCandidate) {
		gap := collectors.Gapf(collectors.NoPath, "--ssh cannot list the nodes: %s", unlisted.Detail).
			With("ktriage knows no node to reach with --ssh. Name the control-plane nodes: ktriage doctor --ssh=HOST,USER@HOST")
		t.nodes = append(t.nodes, nodeCapture{Node: capture.Node{Gap: gap}})
	}
}

// followServer starts from the kubeconfig's server. It tries one kind of host at a time, since one node can have a name and an
// address in the certificate, and be the server too.
func (t *tour) followServer(ctx context.Context, api collectors.Source, unlisted *collectors.Gap) {
	s := collectors.Collect(ctx, api, time.Now(), 0, collectors.Options{}, cluster.HowReached).Snapshot
	access, _ := cluster.HowReached.One(s)
	u, err := url.Parse(access.Server)
	if err != nil || u.Hostname() == "" || distro.IsHostedName(u.Hostname()) {
		return
	}
	server, here := u.Hostname(), identityIn(s)
	if leaf := t.servingCertificate(ctx, api); leaf != nil {
		if slices.ContainsFunc(leaf.DNSNames, distro.IsHostedName) { // the machines are a provider's
			return
		}
		names, addresses := nodesNamedBy(leaf, server)
		t.try(ctx, host.FromCertificate, names)
		seen := t.reached(ctx, here)
		t.try(ctx, host.FromCertificate, slices.DeleteFunc(addresses, seen.has))
	}
	// A load balancer without a healthy backend accepts a connection and closes it. A node without an API server refuses it.
	isBalancer := unlisted.Kind == collectors.ConnClosed
	if len(t.reached(ctx, here)) == 0 && !isBalancer && mayBeNode(server) {
		t.try(ctx, host.FromKubeconfig, []string{server})
	}
	t.try(ctx, host.FromEtcd, t.otherMembers(t.reached(ctx, here)))
}

// try captures the hosts that were not tried yet, and keeps only the captures of Kubernetes nodes.
func (t *tour) try(ctx context.Context, from host.HostSource, hosts []string) {
	hosts = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(hosts))), func(h string) bool { return t.tried[h] })
	if hosts = hosts[:min(len(hosts), kube.MaxControlPlane)]; ctx.Err() != nil {
		return
	}
	first := len(t.nodes)
	t.visit(ctx, hosts)
	for i, h := range hosts {
		n := &t.nodes[first+i]
		if n.rec != nil {
			if m, known := inspect(ctx, n.rec); known && !m.IsControlPlane() && !m.Kubelet {
				gap := collectors.Gapf(collectors.OutOfScope, "%s is not a Kubernetes node, and may be a load balancer", h)
				*n = nodeCapture{Node: capture.Node{Name: h, Gap: gap}}
			}
		}
		n.Host, n.FoundIn = h, string(from)
	}
}

// A reachedNode is what a node's capture says about it.
type reachedNode struct {
	host.Node
	peers []host.Peer
}

func inspect(ctx context.Context, rec *capture.Capture) (n reachedNode, known bool) {
	s := collectors.Collect(context.WithoutCancel(ctx), eitherView(rec), time.Time{}, 0, collectors.Options{}, host.Nodes, host.Peers).Snapshot
	node, gap := host.Nodes.One(s)
	peers, _ := host.Peers.One(s) // a node without etcd has none
	return reachedNode{node, peers}, gap == nil
}

type reachedNodes []reachedNode

// has reports whether one of the nodes has a name or an address.
func (all reachedNodes) has(host string) bool {
	return slices.ContainsFunc(all, func(n reachedNode) bool { return n.Name == host || slices.Contains(n.Addresses, host) })
}

// reached returns the captured nodes that are not another cluster's. Only those with the cluster's CA keep their peers.
func (t *tour) reached(ctx context.Context, here identity) (out reachedNodes) {
	for _, c := range t.nodes {
		if c.rec == nil {
			continue
		}
		switch n, _ := inspect(ctx, c.rec); here.membership(identify(ctx, c.rec)) {
		case Member:
			out = append(out, n)
		case Unproven:
			out = append(out, reachedNode{Node: n.Node})
		}
	}
	return out
}

// otherMembers returns the hosts of the etcd members that were not reached. kubeadm puts only one node into each certificate.
func (t *tour) otherMembers(reached reachedNodes) (hosts []string) {
	for _, n := range reached {
		isNamedAfterNode := n.Flag(host.Etcd, "name", "") == n.Name
		for _, p := range n.peers {
			switch address, _, _ := net.SplitHostPort(p.Addr); {
			case reached.has(address), reached.has(p.Name), !isRemoteHost(address):
			case isNamedAfterNode && isRemoteHost(p.Name):
				hosts, t.addresses[p.Name] = append(hosts, p.Name), address
			default:
				hosts = append(hosts, address)
			}
		}
	}
	return hosts
}

// unnamedMembers returns the hosts of the other etcd members, if the user has named hosts and the API server lists no nodes.
// A repair of some members may then not bring quorum back.
func (t *tour) unnamedMembers(ctx context.Context, own *collectors.Snapshot) []string {
	if len(t.hosts) == 0 || t.style.isBrief {
		return nil
	}
	others := t.otherMembers(t.reached(ctx, identityIn(own)))
	wasTried := func(h string) bool {
		return slices.ContainsFunc(t.nodes, func(n nodeCapture) bool { return n.Name == h || n.Name == t.addresses[h] })
	}
	others = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(others))), wasTried)
	return others[:min(len(others), max(0, kube.MaxControlPlane-len(t.hosts)))]
}

// foundHosts returns the hosts that a search tried, and whether it ended without a node to try.
func foundHosts(nodes []nodeCapture) (found []report.FoundHost, none bool) {
	for _, n := range nodes {
		if none = none || (n.Name == "" && n.Gap != nil); n.FoundIn != "" {
			found = append(found, report.FoundHost{Host: n.Host, Source: host.HostSource(n.FoundIn)})
		}
	}
	return found, none
}
