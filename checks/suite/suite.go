// Package suite lists every check. Start from [All], and run the checks as the example of package [checks] does.
package suite

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/apiserver"
	"github.com/ktriage/ktriage/checks/certificates"
	"github.com/ktriage/ktriage/checks/controllers"
	"github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/checks/functions"
	"github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/checks/load"
	"github.com/ktriage/ktriage/checks/logs"
	"github.com/ktriage/ktriage/checks/namespaces"
	"github.com/ktriage/ktriage/checks/nodes"
	"github.com/ktriage/ktriage/checks/offline"
	"github.com/ktriage/ktriage/checks/pods"
	"github.com/ktriage/ktriage/checks/probe"
	"github.com/ktriage/ktriage/checks/scheduler"
	"github.com/ktriage/ktriage/checks/setup"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/checks/webhooks"
	"github.com/ktriage/ktriage/checks/workloads"
	"github.com/ktriage/ktriage/collectors"
)

// All returns every check, sorted by ID. Retired IDs stay as comments with the
// date and the reason.
func All() []*checks.Check {
	out := slices.Concat(
		etcd.All,
		apiserver.All,
		scheduler.All,
		controllers.All,
		leases.All,
		logs.All(),
		pods.All,
		namespaces.All,
		nodes.All,
		workloads.All,
		webhooks.All,
		certificates.All,
		topology.All,
		host.All,
		offline.All,
		load.All,
		probe.All,
		functions.All,
		setup.All,
	)
	slices.SortFunc(out, func(a, b *checks.Check) int { return strings.Compare(string(a.ID), string(b.ID)) })
	return out
}

// OnNode keeps those of the checks that a node can be judged by that is looked at
// from within, without the API: those of the node itself, of the certificates
// in its files, and of its components' logs.
func OnNode(cs []*checks.Check) []*checks.Check {
	return slices.DeleteFunc(slices.Clone(cs), func(c *checks.Check) bool {
		return c == host.Captured || c.Component != collectors.Host && c != certificates.FilesExpiring && !slices.Contains(logs.All(), c)
	})
}

// FromNode keeps the checks whose result can depend on being run on a node, with its files, certificates and routes.
// The rest read objects and metrics that any client of the API gets.
func FromNode(cs []*checks.Check) []*checks.Check {
	own := []collectors.Component{collectors.Host, collectors.Etcd, collectors.Certificates}
	ofRoutes := []*checks.Check{apiserver.Unreachable, apiserver.ReadyzCheckFailing, topology.RouteFailing, topology.EndpointsMismatch, topology.ExternalEndpoint}
	return slices.DeleteFunc(slices.Clone(cs), func(c *checks.Check) bool {
		return !slices.Contains(own, c.Component) && !slices.Contains(logs.All(), c) && !slices.Contains(ofRoutes, c)
	})
}

// NamesWriter reports whether a check of etcd also uses the API servers' metrics, to name a writer. A node that is asked for what
// only it can see leaves those out, so its result only stands in for a missing one.
func NamesWriter(id checks.ID) bool { return id == etcd.DBGrowth.ID || id == etcd.RequestTooLarge.ID }

// OfCluster leaves out those that need a look at a node from within, or a probe.
func OfCluster(cs []*checks.Check) []*checks.Check {
	return slices.DeleteFunc(slices.Clone(cs), func(c *checks.Check) bool {
		return slices.Contains(host.All, c) || c == certificates.NamedExpiring || slices.Contains(probe.All, c)
	})
}
