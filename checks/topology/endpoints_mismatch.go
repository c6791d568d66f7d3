package topology

import (
	_ "embed"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed endpoints_mismatch.md
var endpointsMismatchDoc string

// EndpointsMismatch compares the Service kubernetes with the API servers' pods.
var EndpointsMismatch = &checks.Check{
	ID:        "ha-endpoints-mismatch",
	Component: collectors.Topology,
	Title:     "the kubernetes Service's endpoints match the API servers",
	Doc:       endpointsMismatchDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{apiserver.Instances, cluster.Instances},
	Remedies: []checks.Remedy{
		{
			Title:   "show the endpoints of the kubernetes Service",
			Command: "kubectl get endpointslices -n default -l kubernetes.io/service-name=kubernetes -o wide",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "show each API server's advertise address and endpoint reconciler",
			Command: "{args kube-apiserver --endpoint-reconciler-type --apiserver-count --advertise-address}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: endpointsMismatch,
}

func endpointsMismatch(p *checks.Pass) {
	t := target("service-kubernetes")
	f, gap := checks.One(p, apiserver.Instances)
	if gap == nil && f.Hidden != nil {
		gap = f.Hidden
	}
	if gap == nil {
		gap = f.Why
	}
	_, podGap := checks.One(p, cluster.Instances)
	withPods := 0
	var stale, left []string
	for _, i := range f.Known {
		switch {
		case i.Pod.Pod != "":
			withPods++
			if !i.Listed && i.Pod.Ready {
				left = append(left, i.Name)
			}
		case i.Listed:
			stale = append(stale, i.Address())
		}
	}
	service := condition.Ref{Kind: "Service", Namespace: "default", Name: "kubernetes"}
	endpoints := checks.Measurement{Field: "endpoints", Value: checks.CountOf(f.Listed), Limit: checks.CountOf(withPods), Floor: true}
	switch {
	case gap != nil:
		p.Unknown(t, gap)
	case podGap != nil:
		p.Unknown(t, podGap)
	case withPods == 0:
		p.Nothing(t, "no API server runs as a pod with which to compare")
	case f.Listed == 0:
		p.Critical(t, "there are no endpoints, although kube-apiserver has %s", checks.Count(withPods, "pod")).About(service).WithEffect("pods cannot reach the API").
			Record(apiserver.Instances, endpoints).Mark("empty").Observes(condition.APIEndpointsEmpty)
	case len(stale) > 0:
		p.Warn(t, "no API server pod runs at the stale endpoint %s", phrase.Or(stale)).About(service).
			WithEffect("connections to that endpoint fail").With(condition.Address, stale...).
			Saw(apiserver.Instances, "endpoints without a pod", strings.Join(stale, ", "), "", "")
	case len(left) > 0:
		// An API server that cannot write to etcd, or hangs, is gone from here before
		// its kubelet notices: other checks have the cause.
		p.Info(t, "%s is Ready but missing from the endpoints", strings.Join(left, ", ")).About(service).
			Saw(apiserver.Instances, "pods without an endpoint", strings.Join(left, ", "), "", "")
	default:
		p.OK(t, "endpoints list %s", checks.Count(f.Listed, "API server")).About(service).Record(apiserver.Instances, endpoints)
	}
}
