package apiserver

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
)

//go:embed readyz_check_failing.md
var readyzCheckFailingDoc string

// ReadyzCheckFailing looks for instances that say of themselves that they are
// not ready, which takes them out of a load balancer's rotation.
var ReadyzCheckFailing = &checks.Check{
	ID:        "apiserver-readyz-check-failing",
	Component: collectors.APIServer,
	Title:     "every API server is ready",
	Doc:       readyzCheckFailingDoc,
	Observes:  condition.APINotReady,
	Needs:     []collectors.Any{apiserver.Readyz, apiserver.Instances, apiserver.Processes, cluster.Version},
	Remedies: []checks.Remedy{
		{
			Title:   checkEtcd.Title,
			Command: checkEtcd.Command,
			Risk:    checks.ReadOnly,
			If:      "the etcd or etcd-readiness check fails",
		},
		findFailedCheck,
	},
	Run: readyzCheckFailing,
}

var (
	checkEtcd       = checks.Remedy{Title: "check etcd", Command: "{ktriage etcd status}", Risk: checks.ReadOnly}
	findFailedCheck = checks.Remedy{
		Title: "find the reason in the API server's log", Command: "{logs kube-apiserver} | grep 'check failed'", Risk: checks.ReadOnly,
	}
)

// starting is how long an instance may take until its caches and hooks are
// ready. kubeadm's startup probe allows 4 minutes; half of that is far beyond
// what a healthy instance takes. Source: kubeadm, static pod manifests.
const starting = 2 * time.Minute

func readyzCheckFailing(p *checks.Pass) {
	fleet, _ := checks.One(p, apiserver.Instances)
	answers, _ := checks.All(p, apiserver.Readyz)
	failing := 0
	for _, a := range answers {
		if a.Gap == nil && !a.Value.OK {
			failing++
		}
	}
	// Of instances that are hidden or were not asked nothing is known.
	all := failing == len(answers) && len(answers) >= len(fleet.Known) && len(fleet.Known) > 0
	for t, h := range eachHealth(p, apiserver.Readyz) {
		n := len(h.Passed) + len(h.Failed)
		status, role, note := checks.Warning, checks.NoteCaveat, ""
		process, _ := checks.Of(p, apiserver.Processes, t)
		switch {
		case h.OK:
			p.OK(t, "ready: %s", passing(h)).Number("failed", 0)
			continue
		case h.Only("shutdown"):
			p.Warn(t, "the server is shutting down").With(condition.HealthCheck, "shutdown").
				Saw(apiserver.Readyz, "failed", "shutdown", "none", "kube-apiserver: /readyz")
			continue
		case process.Uptime > 0 && process.Uptime < starting:
			note = "the API server had been running for only " + checks.Span(process.Uptime)
		case all:
			status = checks.Critical
		case t.Name == "" && len(fleet.Known) != 1:
			note = "only the instance that responded was checked"
		}
		if all && len(answers) > 1 && status == checks.Critical {
			role, note = checks.NoteDetail, "/readyz fails on every instance"
		}
		v := p.Judge(t, status, "the server is not ready because %s", failed(h)).Note(role, "%s", note).Number("failed", float64(len(h.Failed))).
			Saw(apiserver.Readyz, "failed", checks.List(h.Failed, 10), "none", "kube-apiserver: /readyz").
			SawAmount(apiserver.Readyz, "passed", countWithNoun(len(h.Passed), "check"), checks.NoLimit, "")
		if slices.Contains(h.Failed, "etcd") || slices.Contains(h.Failed, "etcd-readiness") {
			v.OnlyRemedy(checkEtcd, findFailedCheck)
		} else if len(h.Failed) > 0 {
			v.OnlyRemedy(findFailedCheck)
		}
		for _, f := range h.Failed[:min(n, 10, len(h.Failed))] {
			v.With(condition.HealthCheck, f)
		}
	}
}
