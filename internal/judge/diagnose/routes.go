package diagnose

import (
	"net/netip"
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
)

// brokenRoutes have the node that is cut off as their entity, and the servers and sources of the failed connections as attributes.
var brokenRoutes = kinds{c.PortBlocked, c.PathMTU}

// leadsTo requires that a broken route is one to any of the services.
func leadsTo(services ...connection.Service) clause {
	return ifCause(func(p *prediction) bool {
		return p.steps == 0 && slices.ContainsFunc(services, func(s connection.Service) bool { return p.source.blocks(s) })
	})
}

func (o *observation) blocks(s connection.Service) bool {
	return slices.Contains(o.Values(c.Server), string(s))
}

var (
	// onThatRoute matches a failed connection to one of the cause's addresses or, if it names none, at the cause's node.
	onThatRoute = clause{observed: true, identifies: true, effect: func(_ *topology, p *prediction, e *observation) bool {
		if addrs := e.Values(c.Address); len(addrs) > 0 && overlap(c.Address, p.source.Values(c.Address), addrs) {
			return true
		}
		return e.node != "" && e.node == p.source.node
	}}
	// noBackendLeft matches the address that the API servers share, if none of them passes the failing health check.
	noBackendLeft = ifEffect(func(t *topology, p *prediction, e *observation) bool {
		passes := slices.ContainsFunc(t.byKind[p.parent], func(o *observation) bool { return o.State == c.Absent })
		return p.steps == 1 && !passes && e.node == "" && !e.Logged && slices.Equal(e.programs, []c.Program{c.APIServer})
	})
	// looksDown matches a server that was only found not to respond. An exit, or its own node's word, is another fault.
	looksDown = ifEffect(func(_ *topology, p *prediction, e *observation) bool {
		o := p.source
		behind := e.includes(c.APIServer) && o.blocks(connection.APIServer) ||
			e.includes(c.Etcd) && (o.blocks(connection.EtcdPeer) || o.blocks(connection.EtcdClient))
		there := e.node == o.node || e.node == "" && !e.Logged || overlap(c.Address, o.Values(c.Address), e.Values(c.Address))
		return behind && there && onlyFailsToRespond(e)
	})
	// isSilent is looksDown for any route.
	isSilent = ifEffect(func(_ *topology, _ *prediction, e *observation) bool { return onlyFailsToRespond(e) })
)

func onlyFailsToRespond(e *observation) bool {
	return len(e.programs) > 0 && e.Target.Component != collectors.Host && len(e.Values(c.ExitCode)) == 0
}

// refusedByThatNode matches a refused connection, logged on any node, to an address that can be of the cause's node.
var refusedByThatNode = ifEffect(func(t *topology, p *prediction, e *observation) bool {
	return e.Logged && e.Has(c.Refused) && slices.ContainsFunc(e.Values(c.Address), func(address string) bool {
		at, err := netip.ParseAddrPort(address)
		return err == nil && !at.Addr().IsLoopback() && t.names.MayBeOne(p.source.node, at.Addr().String())
	})
})
