package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/leases"
)

// A failedRequest is a gap, seen from a condition that may explain it.
type failedRequest struct {
	*collectors.Gap
	cause, effect *observation
}

// gapRules say which conditions make ktriage's own requests fail.
var gapRules = []struct {
	causes   kinds
	strength strength
	applies  func(failedRequest) bool
	because  string
}{
	{with(notServing, c.ProcessFrozen, c.ProcessRestarting, c.PodFailing, c.ManifestInvalid), identified,
		failedRequest.toProcess, "the process is not responding"},
	{kinds{c.ProcessDown}, concurrent, failedRequest.needsPeers, "no other member is left to compare with"},
	{kinds{c.ProcessDown}, concurrent, failedRequest.viaAPIServer, "the request goes through the API server"},
	{kinds{c.ProcessDown}, identified, failedRequest.authorizedThere, "it authorizes scrapes through that API server"},
	{with(connectionFailures, c.RequestsRejected, c.RBACDenied, c.APIUnreachable), identified,
		failedRequest.cannotAuthorize, "it cannot authorize the scrape with the API server"},
	{kinds{c.APINotReady, c.APINotLive, c.StorageSlow, c.APISlow, c.APIStalled, c.APFRejecting, c.RequestsQueued},
		concurrent, failedRequest.timedOut, "the request goes through a slow API server"},
	{kinds{c.CPUThrottled, c.CPUStarved, c.MemoryLow}, concurrent, failedRequest.atLimit, "the process is too slow to respond in time"},
	{kinds{c.QuorumLost, c.EtcdNoLeader}, concurrent, failedRequest.needsLeader, "etcd cannot serve without a leader"},
	{with(brokenRoutes, c.LoadBalancerFailing), identified, failedRequest.onRoute, "the request takes that route"},
	{badCertificates, concurrent, failedRequest.rejectedCertificate, "ktriage is shown the same certificate"},
	{kinds{c.DataLost}, concurrent, failedRequest.forbidden, "the RBAC bindings were lost with the data"},
	{with(slowMember, c.EtcdSlow, c.PeerLatencyHigh), concurrent,
		failedRequest.slowHealth, "etcd's /health waits for a linearizable read"},
	{kinds{c.KubeletDown, c.RuntimeDown, c.NodeNotReady, c.NodeLeaseStale, c.NodesSilent, c.KubeletUnreachable},
		concurrent, failedRequest.viaKubelet, "the request goes through that node's kubelet and runtime"},
}

// gaps links the findings that are unknown because of a condition to it.
func (t *topology) gaps(cause *observation) []edge {
	var out []edge
	for _, r := range gapRules {
		if cause.Ended() || cause.Logged && (cause.subThreshold || !cause.Has(c.Ongoing)) || !slices.Contains(r.causes, cause.Kind) {
			continue
		}
		for _, e := range t.all {
			for g := e.Gap; g != nil && e.Status == checks.Unknown && !e.Has(host.NotVisited); g = g.Cause {
				if r.applies(failedRequest{g, cause, e}) {
					out = append(out, newEdge(cause, e, r.strength, 1, r.because))
					break
				}
			}
		}
	}
	return out
}

func (r failedRequest) is(reasons ...collectors.Reason) bool {
	return slices.Contains(reasons, r.Reason)
}

func (r failedRequest) noResponse() bool {
	return r.is(collectors.Unreachable, collectors.NoPath, collectors.Timeout, collectors.ServerError, collectors.Absent)
}

func (r failedRequest) forbidden() bool { return r.is(collectors.Forbidden) }

func (r failedRequest) direct() bool { return r.Scheme() == "etcd" }

func (r failedRequest) sameProgram() bool {
	return len(r.effect.programs) > 0 && r.cause.includes(r.effect.programs...)
}

func (r failedRequest) toProcess() bool {
	return r.sameProgram() && compatible(r.cause.node, r.effect.node) && (r.noResponse() || r.cause.Target.Is(r.effect.Target))
}

func (r failedRequest) needsPeers() bool { return r.sameProgram() && r.effect.Has(c.NeedsPeers) }

func (r failedRequest) viaAPIServer() bool {
	return r.cause.includes(c.APIServer) && r.cause.Status == checks.Critical && r.noResponse() &&
		(r.cause.node == "" || !r.direct())
}

// authorizedThere matches scrapes of a component whose own API server is down.
func (r failedRequest) authorizedThere() bool {
	return r.cause.includes(c.APIServer) && r.effect.includes(elected...) &&
		(slices.Contains(r.cause.Values(c.Address), leases.UnreachedAPIServer(r.Gap)) ||
			r.is(collectors.Timeout) && r.Path() == "/metrics" && r.cause.node != "" && r.cause.node == r.effect.node)
}

func (r failedRequest) cannotAuthorize() bool {
	if slices.Contains(denied, r.cause.Kind) {
		return r.sameProgram() && leases.RefusalOf(r.Gap) != leases.None
	}
	return r.sameProgram() && leases.UnreachedAPIServer(r.Gap) != ""
}

func (r failedRequest) timedOut() bool {
	return !r.direct() &&
		(r.is(collectors.Timeout, collectors.NoPath, collectors.ServerError) || r.Kind == collectors.QueueTimeout)
}

func (r failedRequest) atLimit() bool {
	isLate := r.is(collectors.Timeout) || r.Kind == collectors.QueueTimeout || (r.is(collectors.NoPath) && r.Hop == collectors.HopTunnel)
	isThere := r.cause.node == r.effect.node || (r.cause.node != "" && slices.Contains([]string{r.effect.Viewpoint, r.Node}, r.cause.node))
	return r.cause.Has(c.Bottleneck) && isLate && isThere
}

func (r failedRequest) needsLeader() bool { return r.cause.Status == checks.Critical && r.noResponse() }

func (r failedRequest) slowHealth() bool {
	return r.is(collectors.Timeout) && r.direct() && r.Path() == "/health" &&
		(r.cause.node == r.effect.node || r.cause.Has(c.Leader) || r.cause.Has(c.WritePath))
}

func (r failedRequest) onRoute() bool {
	node := r.cause.node
	return r.noResponse() && (node != "" && (r.effect.node == node || r.Node == node) ||
		r.cause.blocks(connection.APIServer) && !r.direct() && r.HTTPStatus == 0 && !r.is(collectors.Absent))
}

func (r failedRequest) rejectedCertificate() bool {
	kinds := map[collectors.Kind]c.Kind{
		collectors.CertExpired: c.CertExpired, collectors.CertNotYetValid: c.CertExpired,
		collectors.CertUntrusted: c.CertUntrusted, collectors.CertNameMismatch: c.CertNameMismatch,
	}
	server := c.APIServer
	if r.direct() {
		server = c.Etcd
	}
	return kinds[r.Kind] == r.cause.Kind && r.cause.includes(server)
}

func (r failedRequest) viaKubelet() bool {
	hops := []collectors.Hop{collectors.HopKubelet, collectors.HopRuntime, collectors.HopTunnel}
	rejected := r.cause.Kind == c.KubeletUnreachable && r.Hop != "" && r.HTTPStatus == 401
	return (rejected || slices.Contains(hops, r.Hop)) && compatible(r.cause.node, r.Node)
}
