package functions

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/setup"
)

//go:embed services.md
var servicesDoc string

// Services connects to a Service address. Old rules outlive the kube-proxy that wrote them, so it looks at that too.
var Services = measure(&checks.Check{
	ID:        "function-services",
	Component: collectors.Cluster,
	Title:     "Service addresses lead to their endpoints",
	Doc:       servicesDoc,
	Observes:  condition.ServicesFail,
	Needs: append([]collectors.Any{
		functions.Pods, functions.From, functions.Routed, functions.AtService, functions.ProxyErrors, functions.ProxyInstalled, cluster.Clock, cluster.Instances,
	}, blockers...),
	Remedies: []checks.Remedy{
		showProxy,
		{Title: "read kube-proxy's log", Command: "kubectl -n kube-system logs -l k8s-app=kube-proxy --tail=20", Risk: checks.ReadOnly},
	},
}, services)

var showProxy = checks.Remedy{
	Title: "show kube-proxy's DaemonSet and pods", Command: "kubectl -n kube-system get daemonsets,pods -l k8s-app=kube-proxy -o wide", Risk: checks.ReadOnly,
}

func services(p *checks.Pass, t collectors.Target) string {
	if blocked(p, t, condition.ServicesFail, "") || proxyFails(p, t) {
		return ""
	}
	from, _ := checks.One(p, functions.From)
	address, gap := checks.One(p, functions.Routed)
	switch {
	case gap == nil:
		works(p, t, "connected to the Service kubernetes at %s", address).On("", from.Node)
	case unrouted(p):
		p.Warn(nodeTarget(from.Node), "neither the Service kubernetes nor the DNS Service can be reached from this node: %s", failureOf(gap)).
			On(condition.KubeProxy, from.Node)
	case misrouted(p):
		p.Warn(nodeTarget(from.Node), "the Service kubernetes cannot be reached from this node: %s", failureOf(gap)).
			Note(checks.NoteReason, "the DNS Service can be reached, and the API servers are ready").
			On("", from.Node).OnlyRemedy(checks.Remedy{
			Title: "compare the endpoints of the Service kubernetes with the addresses that the API servers listen on; --advertise-address sets them", Risk: checks.ReadOnly,
			Command: "kubectl get endpointslices -n default -l kubernetes.io/service-name=kubernetes",
		})
	default:
		return lacking("", gap) + "; a run on a node or in a pod connects to a Service, and " + byProbe
	}
	return ""
}

// hasPath reports whether the run is on the host network of a node on which a real kube-proxy runs. Elsewhere a
// NetworkPolicy or a missing route may be all that a failure shows.
func hasPath(p *checks.Pass) bool {
	from, _ := checks.One(p, functions.From)
	log, gap := checks.Of(p, functions.ProxyErrors, routes.ProxyTarget(from.Node))
	return !from.Pod && gap == nil && !log.Unread
}

// unrouted requires two Services to fail, since one does for a moment when an API server stops.
func unrouted(p *checks.Pass) bool {
	_, api := checks.One(p, functions.Routed)
	_, dns := checks.One(p, functions.AtService)
	return hasPath(p) && api.TargetFailed() && dns.TargetFailed() && api.Kind != collectors.NoRoute
}

// misrouted reports whether only the Service kubernetes fails, and not because an API server is stopping or starting.
func misrouted(p *checks.Pass) bool {
	const endpointsLag = 30 * time.Second // an API server's endpoint lease lasts 15 s, and is reconciled every 10 s
	from, _ := checks.One(p, functions.From)
	_, api := checks.One(p, functions.Routed)
	_, dns := checks.One(p, functions.AtService)
	all, gap := checks.One(p, cluster.Instances)
	down := func(i cluster.Instance) bool { return i.Role == cluster.RoleAPIServer && !i.Ready }
	started := lastStart(p, cluster.RoleAPIServer)
	return !from.Pod && api.TargetFailed() && dns == nil && gap == nil && !slices.ContainsFunc(all, down) && clock.Server(p).Sub(started) > endpointsLag
}

// proxyFails reports the nodes whose kube-proxy does not follow the Services, and whether there are any.
func proxyFails(p *checks.Pass, t collectors.Target) (fails bool) {
	if lost, _ := checks.One(p, functions.ProxyInstalled); lost {
		p.Warn(t, "kube-proxy has a ServiceAccount but no pod, and no other Service proxy is seen").WithEffect("changes to Services have no effect").
			On(condition.KubeProxy, "").Flag(condition.Inferred).With(setup.RefersTo, "DaemonSet kube-system/kube-proxy").OnlyRemedy(showProxy)
		return true
	}
	a, _ := checks.One(p, functions.Pods)
	failing := failingProxies(p)
	for _, node := range a.Nodes {
		c := a.Proxies[node]
		i := slices.IndexFunc(failing, func(x collectors.Answer[functions.Errors]) bool { return x.Target.Node == node })
		switch {
		case c.Waiting != "" && clock.Server(p).Sub(c.Created) > settle:
			v := p.Warn(nodeTarget(node), "kube-proxy is not running (%s)", c.Waiting).WithEffect("changes to Services have no effect on this node").
				On(condition.KubeProxy, node)
			if isStarting := c.Waiting == "ContainerCreating" || c.Waiting == "PodInitializing"; !isStarting {
				v.Flag(impact.NoServiceProxy)
			}
		case i >= 0:
			p.Warn(nodeTarget(node), "kube-proxy keeps logging errors").Quoting(failing[i].Value.Message).
				WithEffect("changes to Services have no effect on this node").
				On(condition.KubeProxy, node).Flag(condition.Inferred) // it does not log that a watch works again
		default:
			continue
		}
		fails = true
	}
	return fails
}

// failingProxies are those whose errors persist, and are not those that any client logs while an API server restarts.
func failingProxies(p *checks.Pass) []collectors.Answer[functions.Errors] {
	const persist, longestRetry = 20 * time.Second, 90 * time.Second // client-go backs off for a minute, and a dial takes 30 s
	all, _ := checks.All(p, functions.ProxyErrors)
	restart := lastStart(p, cluster.RoleAPIServer, cluster.RoleEtcd)
	return slices.DeleteFunc(all, func(a collectors.Answer[functions.Errors]) bool {
		e := a.Value
		return e.Count < retried || e.Last.Sub(e.First) < persist || e.Last.Sub(restart) < settle || clock.Server(p).Sub(e.Last) > longestRetry
	})
}
