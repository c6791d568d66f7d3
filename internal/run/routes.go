package run

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/entity"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// viewpoints returns the facts of each view, the best first.
func (r Result) viewpoints() (out []*collectors.Snapshot) {
	if r.Views == nil {
		return []*collectors.Snapshot{r.Snapshot}
	}
	for _, v := range r.Views {
		out = append(out, v.Snapshot)
	}
	return out
}

func (r Result) entities() *entity.List { return entity.Read(r.viewpoints()...) }

// factsOf lists the facts of the checks that run on one view. On a node, the comparison of routes adds its connections.
func factsOf(cs, enabled []*checks.Check, node bool) []collectors.Any {
	if node && slices.Contains(enabled, topology.RouteFailing) {
		return append(checks.Facts(cs), host.Nodes, host.Health, host.Connections)
	}
	return checks.Facts(cs)
}

// justLogged is how old a logged dial error can be and still describe the present. etcd's prober logs every 5 s.
const justLogged = 10 * time.Second

// compareRoutes judges the connections of all viewpoints together, with those that the components logged.
func (s Spec) compareRoutes(r Result) Result {
	if s.Loose || !slices.Contains(s.Checks, topology.RouteFailing) {
		return r
	}
	m := routes.Of(r.viewpoints()...)
	for _, f := range r.Findings {
		o, addrs := f.Observation, f.Values(c.Address)
		if _, node := diagnose.Locate(f); o.Kind == c.EtcdNoLeader && node != "" && !o.Logged && !o.Over() && o.State != c.Unobserved {
			m.HasLeader[node] = o.State == c.Absent
		}
		blocked := o.Kind == c.NetworkBlocked || o.Blames == c.NetworkBlocked || f.Has(c.DialTimeout)
		if o.Logged && blocked && len(addrs) == 1 && !o.Over() && r.Snapshot.At.Sub(o.During.To) < justLogged {
			m.Logged(f.Target.Node, addrs[0], collectors.NoReaction)
		}
	}
	snap := collectors.Collect(context.Background(), answering(nil), r.Snapshot.At, 0, collectors.Options{}, routes.Given(m)).Snapshot
	found := s.check(snap, []*checks.Check{topology.RouteFailing})
	found.Snapshot = nil
	return r.merge(found, policy{dropGaps, sameCheck})
}

// askProxies follows up on kube-proxy if a connection to a Service fails for no known reason.
func (s Spec) askProxies(ctx context.Context, r Result) Result {
	cs := []*checks.Check{topology.KubeProxy}
	possibly, _ := serviceFails(r)
	possibly = possibly || Result{held: r.held}.mayShow(func(f checks.Finding) bool {
		return f.Status.Bad() && slices.Contains(slices.Concat(serviceCalls, clusterIPErrors), f.Observation.Kind)
	})
	if s.Node || s.Loose || s.NoFollowUp || !slices.Contains(r.Checks, cs[0]) || !possibly {
		return Result{}
	}
	src, opts := s.open(followUpTag, sourceFunc(func(ctx context.Context, req collectors.Request) (*collectors.Reply, error) {
		if req.URL == routes.FollowUpURL {
			return answering(true).Fetch(ctx, req)
		}
		return s.Source.Fetch(ctx, req)
	}))
	opts.Known = routes.ForgetProxies(r.Snapshot)
	found := s.check(collectors.Collect(ctx, src, s.Started, 0, opts, checks.Facts(cs)...).Snapshot, cs)
	return Result{held: held{proxies: &found}}
}

// admitProxies adds the findings about kube-proxy, unless the logs have shown another cause.
func (Spec) admitProxies(r Result) Result {
	possibly, call := serviceFails(r)
	if r.proxies == nil || !possibly {
		return r
	}
	found := *r.proxies
	outage := slices.ContainsFunc(r.Findings, func(f checks.Finding) bool {
		return (f.Status.Bad() || f.Observation.Ended()) && trait.Has(f.Observation.Kind, trait.APIOutage)
	})
	if outage && !call { // every client logs errors while an API server is away
		found.Findings = slices.DeleteFunc(slices.Clone(found.Findings), func(f checks.Finding) bool { return f.Has(c.Inferred) })
	}
	return r.merge(found, secondView)
}

// The conditions that a failing connection to a cluster IP can cause: in calls of the API server, and in other clients.
var (
	serviceCalls    = []c.Kind{c.WebhookFailing, c.WebhookSkipped, c.WebhookSlow, c.APIServiceDown, c.ConversionFailing}
	clusterIPErrors = []c.Kind{c.APIUnreachable, c.DNSFailing, c.NetworkBlocked, c.WorkloadUnavailable, c.CNIFailing, c.CNINotReady, c.SandboxFailing}
)

// serviceFails reports whether a problem without a confirmed cause may be a failing connection to a cluster IP, and whether it is
// a call to a Service that has ready endpoints.
func serviceFails(r Result) (possibly, call bool) {
	backends, _ := webhooks.Backends.One(r.Snapshot)
	ready := false
	for _, b := range backends {
		ready = ready || b.Ready > 0
	}
	for _, p := range r.Diagnosis.Problems {
		for _, f := range p.Findings() {
			if p.Confidence != diagnose.Confirmed && f.Status.Bad() {
				call = call || ready && slices.Contains(serviceCalls, f.Observation.Kind)
				possibly = possibly || slices.Contains(clusterIPErrors, f.Observation.Kind)
			}
		}
	}
	return possibly || call, call
}
