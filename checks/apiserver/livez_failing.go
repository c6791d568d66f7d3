package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
)

//go:embed livez_failing.md
var livezFailingDoc string

// LivezFailing looks for instances that fail their liveness checks: the kubelet
// is about to kill them.
var LivezFailing = &checks.Check{
	ID:        "apiserver-livez-failing",
	Component: collectors.APIServer,
	Title:     "every API server passes its liveness checks",
	Doc:       livezFailingDoc,
	Observes:  condition.APINotLive,
	Needs:     []collectors.Any{apiserver.Livez, apiserver.Instances, apiserver.Processes, cluster.Version},
	Remedies: []checks.Remedy{
		{Title: "show the failing health checks", Command: "kubectl get --raw '/livez?verbose'", Risk: checks.ReadOnly},
		{
			Title:   "find the reason in the API server's log",
			Command: "{logs kube-apiserver} | grep 'check failed'",
			Risk:    checks.ReadOnly,
		},
	},
	Run: livezFailing,
}

func livezFailing(p *checks.Pass) {
	fleet, _ := checks.One(p, apiserver.Instances)
	answers, _ := checks.All(p, apiserver.Livez)
	alive := 0
	for _, a := range answers {
		if a.Gap == nil && a.Value.OK {
			alive++
		}
	}
	for t, h := range eachHealth(p, apiserver.Livez) {
		if h.OK {
			p.OK(t, "alive: %s", passing(h)).Number("failed", 0)
			continue
		}
		process, _ := checks.Of(p, apiserver.Processes, t)
		justStarted := process.Uptime > 0 && process.Uptime < starting
		othersMayServe := alive > 0 || len(answers) < len(fleet.Known)
		status := checks.Critical
		if justStarted || othersMayServe {
			status = checks.Warning
		}
		v := p.Judge(t, status, "/livez fails because %s", failed(h)).Number("failed", float64(len(h.Failed))).
			Saw(apiserver.Livez, "failed", checks.List(h.Failed, 10), "none", "kube-apiserver: /livez")
		if justStarted {
			v.Note(checks.NoteCaveat, "the API server had been running for only %s", checks.Span(process.Uptime))
		} else {
			v.WithEffect("the kubelet will restart the API server if this continues")
		}
		for _, f := range h.Failed[:min(10, len(h.Failed))] {
			v.With(condition.HealthCheck, f)
		}
	}
}
