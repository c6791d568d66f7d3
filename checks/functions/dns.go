package functions

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/function"
)

//go:embed dns.md
var dnsDoc string

// DNS looks up the Service kubernetes, and judges the DNS Service by its endpoints.
var DNS = measure(&checks.Check{
	ID:        "function-dns",
	Component: collectors.Cluster,
	Title:     "cluster DNS resolves Services",
	Doc:       dnsDoc,
	Observes:  condition.ClusterDNSFails,
	Needs: append([]collectors.Any{
		functions.DNS, functions.AtService, functions.AtPods, functions.DNSErrors, functions.Pods, functions.From, functions.ProxyErrors, functions.Routed,
		functions.ProviderDNS, cluster.NodeSummary, cluster.Clock, pods.Waiting, pods.LateStarts,
	}, blockers...),
	Remedies: []checks.Remedy{
		showDNS,
		{Title: "read the logs of the DNS pods", Command: "kubectl -n kube-system logs -l k8s-app=kube-dns --all-containers --tail=20", Risk: checks.ReadOnly},
	},
}, dns)

// clusterDNS is the add-on as a whole: its Service, its pods and their configuration.
var clusterDNS = condition.Ref{Kind: condition.RefProcess, Name: "cluster DNS"}

var showDNS = checks.Remedy{
	Title:   "show the DNS workloads, their Service and its endpoints",
	Command: "kubectl -n kube-system get deployments,pods,services,endpointslices -l k8s-app=kube-dns -o wide", Risk: checks.ReadOnly,
}

var restoreDNS = checks.Remedy{Title: "restore the DNS add-on from its manifest or chart, or with the cluster's installer", Risk: checks.Disruptive}

func dns(p *checks.Pass, t collectors.Target) string {
	r, gap := checks.One(p, functions.DNS)
	a, _ := checks.One(p, functions.Pods)
	nodes, nodesGap := checks.One(p, cluster.NodeSummary)
	byProvider, _ := checks.One(p, functions.ProviderDNS)
	t.Name = "dns"
	switch {
	case gap != nil:
		return lacking("", gap)
	case byProvider != "" && len(r.Ready) == 0:
		return byProvider
	case r.Name == "" && a.DNSPods > 0:
		p.Critical(t, "kube-system has %s but no DNS Service", checks.Count(a.DNSPods, "DNS pod")).About(clusterDNS).Remedy(restoreDNS)
	case r.Name == "":
		return "the cluster has no DNS Service"
	case r.Left != "":
		p.Critical(t, "pods send their queries to %s, which no Service has", r.Left).About(clusterDNS)
	case len(r.Ready) > 0:
		return resolves(p, t, r)
	case nodes.Count == 0:
		return lacking("the cluster has no nodes", nodesGap)
	case clock.Server(p).Sub(r.Created) < settle:
		return "the DNS Service has just been created"
	case len(r.Unready) == 0 && a.Whole && a.DNSPods == 0 && r.Namespace == "kube-system":
		p.Critical(t, "the DNS Service %s has no endpoints, because no CoreDNS or kube-dns pod exists", r.ID()).About(clusterDNS).OnlyRemedy(showDNS, restoreDNS)
	case len(r.Unready) == 0:
		why := "no pod with an address matches its selector"
		pod, message := waitingDNSPod(p, r)
		if pod != "" {
			why = "pod " + pod + " does not start"
		}
		reason.Logged(condition.Kubelet, message).ExplainAny(p.Critical(t, "the DNS Service %s has no endpoints, because %s", r.ID(), why).About(clusterDNS).Quoting(message))
	default:
		v := p.Critical(t, "the DNS Service %s has %s, and none is ready", r.ID(), checks.Count(len(r.Unready), "endpoint")).
			About(clusterDNS)
		if log, _ := checks.One(p, functions.DNSErrors); log.Message != "" {
			v.Quote(checks.Quote{Text: log.Message, Writer: r.Unready[0].Pod})
			reason.Stuck(condition.Workload, []string{log.Message}).ExplainAny(v)
		}
	}
	return ""
}

// waitingDNSPod returns a pod that has no address yet, and what the kubelet or the scheduler last said of it.
func waitingDNSPod(p *checks.Pass, r functions.Resolver) (name, message string) {
	waiting, _ := checks.One(p, pods.Waiting)
	events, _ := checks.One(p, pods.LateStarts)
	for _, w := range waiting.Pods {
		if w.Namespace != r.Namespace || w.Deleting || !strings.Contains(w.Name, "coredns") && !strings.HasPrefix(w.Name, r.Name) {
			continue
		}
		if message = cmp.Or(events[w.ID()].Message, w.Raw); message != "" {
			return w.Name, message
		}
	}
	return "", ""
}

// resolves judges the queries to a Service with ready endpoints. No response proves little, unless there was a path.
func resolves(p *checks.Pass, t collectors.Target, r functions.Resolver) string {
	from, _ := checks.One(p, functions.From)
	service, serviceGap := checks.One(p, functions.AtService)
	atPods, _ := checks.All(p, functions.AtPods)
	good := slices.IndexFunc(atPods, func(a collectors.Answer[functions.Lookup]) bool { return a.Gap == nil && a.Value.Works() })
	wrong := slices.IndexFunc(atPods, func(a collectors.Answer[functions.Lookup]) bool { return a.Value.Error != "" })
	dead := len(atPods) > 0 && !slices.ContainsFunc(atPods, func(a collectors.Answer[functions.Lookup]) bool { return !a.Gap.TargetFailed() })
	// No NetworkPolicy keeps a node from its own pods.
	local := !slices.ContainsFunc(r.Ready, func(e functions.Endpoint) bool { return e.Node != from.Node })
	misplaced, doubt := service, service.Doubt
	for _, a := range atPods {
		if doubt = cmp.Or(doubt, a.Value.Doubt); a.Value.Denied != "" {
			misplaced = a.Value
		}
	}
	switch {
	case serviceGap == nil && service.Error != "":
		failedLookup(p, t, good >= 0, "%s responds to a query for %s with %s", r.IP, service.Name, service.Error).About(clusterDNS)
	case wrong >= 0:
		w := atPods[wrong]
		failedLookup(p, t, good >= 0, "pod %s responds to a query for %s with %s", w.Target.Name, w.Value.Name, w.Value.Error).
			About(clusterDNS)
	case serviceGap.TargetFailed() && serviceGap.Kind != collectors.NoRoute && (dead || unrouted(p) || hasPath(p) && local):
		failedLookup(p, t, !dead && !local, "cluster DNS does not respond at Service %s (%s): %s", r.ID(), r.IP, failureOf(serviceGap)).About(clusterDNS).On("", from.Node)
	case misplaced.Denied != "":
		domain := strings.TrimPrefix(misplaced.Denied, "kubernetes.default.svc.")
		p.Warn(t, "DNS resolves %s, but not the same name in %s, the clusterDomain in kubelet-config", misplaced.Name, domain).
			About(clusterDNS).
			With(condition.FlagName, "cluster-domain")
	case blocked(p, t, condition.ClusterDNSFails, ""):
	case serviceGap == nil && service.Works():
		works(p, t, "%s resolves %s", r.IP, service.Name).On("", from.Node)
	case good >= 0:
		works(p, t, "pod %s resolves %s through a port-forward", atPods[good].Target.Name, atPods[good].Value.Name)
	case doubt != "":
		return doubt
	case len(atPods) > 0:
		return lacking("", atPods[0].Gap)
	default:
		return "the DNS Service has ready endpoints, but no query was made"
	}
	return ""
}

// failedLookup reports that lookups fail. It is a warning if some still work.
func failedLookup(p *checks.Pass, t collectors.Target, alsoWorks bool, format string, args ...any) *checks.Verdict {
	v := p.Judge(t, failing(alsoWorks), format, args...)
	if alsoWorks {
		v.Flag(function.InPart)
	}
	return v
}
