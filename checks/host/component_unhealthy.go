package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed component_unhealthy.md
var componentUnhealthyDoc string

// ComponentUnhealthy checks that every control-plane component passes its health check.
var ComponentUnhealthy = &checks.Check{
	ID:        "host-component-unhealthy",
	Component: collectors.Host,
	Title:     "every control-plane component passes its health check",
	Doc:       componentUnhealthyDoc,
	Observes:  condition.ProcessUnhealthy,
	Needs:     []collectors.Any{host.Nodes, host.Health, host.Ends},
	Remedies: []checks.Remedy{
		{Title: "repeat the health check", Command: `curl -sSk -m 10 {url}`, Risk: checks.ReadOnly},
		{Title: "read the log of {component}", Command: `{container-log {component} 200}`, Risk: checks.ReadOnly},
	},
	Run: componentUnhealthy,
}

func componentUnhealthy(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	es, gap := checks.One(p, host.Health)
	if gap != nil {
		p.Unknown(self(p), gap)
		return
	}
	for _, r := range n.Parts() {
		t := roleTarget(p, r)
		own := slices.DeleteFunc(slices.Clone(es), func(e host.Endpoint) bool {
			return e.Role != r || r == host.Etcd && e.Status == notFound // /livez is new in etcd 3.5.11
		})
		switch bad := slices.IndexFunc(own, func(e host.Endpoint) bool { return !e.Healthy() }); {
		case bad >= 0:
			reportUnhealthy(p, n, own[bad])
		case slices.ContainsFunc(own, func(e host.Endpoint) bool { return rejectsProbe(n, e) }):
			reason.AnonymousOff(p.Critical(t, "its health checks return HTTP 401").Mark(roleMarks(n, r)...).With(urlKey, own[0].URL))
		case len(own) > 0:
			v := p.OK(t, "%s returned %d", own[0].URL, own[0].Status).
				Saw(host.Health, "status", fmt.Sprint(own[0].Status), "200", "").Mark(roleMarks(n, r)...)
			if r == host.Etcd && own[0].Status == success && strings.HasSuffix(own[0].URL, "/health") {
				v.Flag(condition.NoAlarm)
			}
		case r == host.Etcd && n.HasEtcd():
			p.Nothing(t, "etcd has no plain HTTP URL in --listen-metrics-urls")
		}
	}
}

const (
	success      = 200
	unauthorized = 401
	notFound     = 404
)

// rejectsProbe reports whether the API server refuses the anonymous request that the kubelet makes too.
func rejectsProbe(n host.Node, e host.Endpoint) bool {
	m, _ := n.Manifest(e.Role)
	u, err := url.Parse(e.URL)
	return err == nil && e.Status == unauthorized && n.Flag(e.Role, "anonymous-auth", "") == "false" && m.ProbesAnonymously(u.Path)
}

func reportUnhealthy(p *checks.Pass, n host.Node, e host.Endpoint) {
	r, t := e.Role, roleTarget(p, e.Role)
	if len(n.Of(r)) == 0 && e.Failed == "" {
		p.Warn(t, "no %s process is visible, but %s returned %s", r, e.URL, outcome(e)).Quote(answer(e)).
			Saw(host.Health, "status", response(e), "200", "").Mark(roleMarks(n, r)...).With(urlKey, e.URL)
		return
	}
	var why reason.Reason
	// host-component-down explains an exit, and a serving etcd logs its clients' errors.
	if len(n.Of(r)) > 0 && (r != host.Etcd || e.Refused) && !r.Whole() {
		ends, _ := checks.One(p, host.Ends)
		tail, _ := ends.Of(r)
		why = reason.Stuck(r, tail.Lines)
	}
	v := why.Describe(p.Critical(t, "health check %s failed (%s)", e.URL, outcome(e)).Quote(answer(e))).
		Saw(host.Health, "answer", response(e), "200", "").Mark(roleMarks(n, r)...).With(urlKey, e.URL)
	if e.Silent {
		v.Flag(condition.Silent)
	} else {
		why.Explain(v)
	}
	if slices.ContainsFunc(failedChecks(e.Body), func(name string) bool { return strings.HasPrefix(name, "etcd") }) {
		v.Blames(condition.EtcdUnreachable)
	} else if interpret.EtcdNoSpace.In(e.Body) {
		v.Blames(condition.NoSpaceAlarm)
	}
}

// outcome says how a health check failed, without the text of its error or body.
func outcome(e host.Endpoint) string {
	switch names := failing(e.Body); {
	case e.Refused || e.Silent:
		return cmp.Or(e.Failed, "no response")
	case e.Failed != "":
		return "no response"
	case names != "":
		return fmt.Sprintf("HTTP %d, %s", e.Status, names)
	}
	return fmt.Sprintf("HTTP %d", e.Status)
}

// answer quotes the error or the body of a failed health check, unless its outcome says all.
func answer(e host.Endpoint) checks.Quote {
	if e.Refused || e.Silent || failing(e.Body) != "" {
		return checks.Quote{}
	}
	return reason.Verbatim(cmp.Or(e.Failed, e.Body))
}

// response is the evidence of a failed health check.
func response(e host.Endpoint) string {
	return cmp.Or(e.Failed, fmt.Sprintf("HTTP %d, %s", e.Status, cmp.Or(failing(e.Body), oneLine(e.Body))))
}

// failedChecks returns the checks that a verbose answer marks as failed.
func failedChecks(body string) (out []string) {
	for line := range strings.Lines(body) {
		if name, ok := strings.CutPrefix(strings.TrimSpace(line), "[-]"); ok {
			name, _, _ = strings.Cut(name, " ")
			out = append(out, name)
		}
	}
	return out
}

// failing lists those checks, or returns "".
func failing(body string) string {
	out := failedChecks(body)
	if len(out) == 0 {
		return ""
	}
	if len(out) == 1 {
		return "failing check " + out[0]
	}
	return "failing checks " + checks.List(out, 5)
}
