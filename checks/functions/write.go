package functions

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/nodes"
)

//go:embed write.md
var writeDoc string

// Write judges the writes that the cluster makes anyway, chiefly to Leases.
var Write = measure(&checks.Check{
	ID:        "function-write",
	Component: collectors.APIServer,
	Title:     "the API servers store writes",
	Doc:       writeDoc,
	Observes:  condition.WritesFail,
	Needs:     append([]collectors.Any{nodes.Leases}, blockers...),
	Remedies: []checks.Remedy{
		{Title: "show when the leases were last renewed", Command: "kubectl get leases -A -o custom-columns=NAME:.metadata.name,RENEWED:.spec.renewTime", Risk: checks.ReadOnly},
		{Title: "read the API server's log", Command: "{logs kube-apiserver}", Risk: checks.ReadOnly},
	},
}, write)

func write(p *checks.Pass, t collectors.Target) string {
	if blocked(p, t, condition.WritesFail, "") {
		return ""
	}
	servers, _ := checks.All(p, apiserver.Requests)
	anywhere, judged := stored(p) > 0, false
	for _, s := range servers {
		ok := s.Value.Sum(isStored).Window
		failed := s.Value.Sum(func(r apiserver.Row) bool { return r.Write() && r.Stored() && r.Failed() }).Window
		switch {
		case ok > 0:
			works(p, s.Target, "stored %s in %s", checks.Count(ok, "write"), checks.Span(s.Value.Elapsed)).On(condition.APIServer, s.Target.Node)
		case failed >= retried:
			p.Judge(s.Target, failing(anywhere), "all %.0f writes in %s failed with a server error", failed, checks.Span(s.Value.Elapsed)).
				On(condition.APIServer, s.Target.Node)
		default:
			continue
		}
		judged = true
	}
	if judged {
		return ""
	}
	return renewed(p, t, "")
}

func isStored(r apiserver.Row) bool {
	return r.Write() && r.Stored() && (r.Code == "200" || r.Code == "201")
}

// stored counts the writes that succeeded in the window.
func stored(p *checks.Pass) (n float64) {
	servers, _ := checks.All(p, apiserver.Requests)
	for _, s := range servers {
		n += s.Value.Sum(isStored).Window
	}
	return n
}

// renewed takes the kubelets' heartbeats for a success. They need neither metrics nor the window.
func renewed(p *checks.Pass, t collectors.Target, so string) (unexercised string) {
	const fresh = 20 * time.Second // see nodes.Heartbeats
	h, gap := checks.One(p, nodes.Leases)
	n := h.All - len(h.Late)
	if n == 0 {
		return lacking("no write was seen", gap) + "; " + byProbe
	}
	at := p.Now().Add(-fresh)
	p.OK(t, "%s renewed in the last %s%s", checks.Count(n, "node Lease"), checks.Span(fresh), so).During(at, at)
	return ""
}
