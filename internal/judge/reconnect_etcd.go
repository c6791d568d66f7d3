package judge

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
)

// etcdRetry is the longest pause between an API server's attempts to connect to etcd: gRPC's default of 120 seconds, and 20% jitter.
const etcdRetry = 144 * time.Second

// explainEtcdReconnect names the cause of an outage that goes on although etcd is back: the API server has yet to try it again.
func (Judge) explainEtcdReconnect(r Result) Result {
	for _, p := range r.Diagnosis.Problems {
		refused := slices.IndexFunc(p.Findings(), isRefusedByEtcd)
		if refused < 0 || (p.Confidence != diagnose.SymptomOnly && !isRefusedByEtcd(p.Root)) {
			continue
		}
		f := p.Findings()[refused]
		_, node := diagnose.Locate(f)
		age, isBack := r.etcdBackFor(node, f.Values(c.Address)[0])
		cause, root := r.IndexOf(f), r.IndexOf(p.Root)
		if isBack && cause >= 0 && root >= 0 {
			r.Findings = slices.Clone(r.Findings)
			blameReconnect(&r.Findings[cause], &r.Findings[root], node, age)
		}
	}
	return r
}

func isRefusedByEtcd(f checks.Finding) bool {
	return f.Status.Bad() && f.Observation.Kind == c.EtcdUnreachable && f.Has(c.Refused) && len(f.Values(c.Address)) == 1
}

func blameReconnect(cause, root *checks.Finding, node string, age time.Duration) {
	cause.Observation.Says = c.NamesCause
	cause.Revise().Attach(link.ServerIsBack{})
	cause.Revise().WithCause("it has not yet reconnected to etcd, which started %s ago and is healthy", checks.Span(age))
	if cause != root {
		diagnose.Explain(cause, root, "etcd on "+node)
	}
}

// etcdBackFor returns the age of a node's etcd, if that has just started, is healthy, listens at an address, and is younger than the API server.
func (r Result) etcdBackFor(node, address string) (age time.Duration, isBack bool) {
	started, listens := map[c.Program]time.Time{}, false
	for _, i := range r.Entities().Instances {
		if i.Node != node || i.Host == nil {
			continue
		}
		started[i.Program] = startOf(i)
		if i.Program == c.Etcd {
			listens = slices.Contains(strings.Split(i.Host.Flag(host.Etcd, "listen-client-urls", ""), ","), "https://"+address)
		}
	}
	isHealthy := slices.ContainsFunc(r.Findings, func(f checks.Finding) bool {
		programs, on := diagnose.Locate(f)
		return f.Status == checks.OK && f.Observation.Kind == c.ProcessUnhealthy && on == node && slices.Equal(programs, []c.Program{c.Etcd})
	})
	age = max(0, r.Snapshot.At.Sub(started[c.Etcd]))
	isYounger := !started[c.APIServer].IsZero() && started[c.APIServer].Before(started[c.Etcd])
	return age, listens && isHealthy && isYounger && age < etcdRetry
}
