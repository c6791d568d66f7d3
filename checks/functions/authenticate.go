package functions

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed authenticate.md
var authenticateDoc string

// Authenticate judges credentials that are known to be valid: the run's own and kube-proxy's.
var Authenticate = measure(&checks.Check{
	ID:        "function-authenticate",
	Component: collectors.APIServer,
	Title:     "the API servers accept valid credentials",
	Doc:       authenticateDoc,
	Observes:  condition.AuthenticateFails,
	Needs:     []collectors.Any{cluster.NodeSummary, cluster.Clock, cluster.Instances, functions.ProxyErrors},
	Remedies: []checks.Remedy{
		{Title: "read the authentication errors", Command: "{logs kube-apiserver} | grep -E 'Unable to authenticate the request' | tail -20", Risk: checks.ReadOnly},
		{
			Title:   "show what the API server trusts",
			Command: "grep -E 'client-ca-file|service-account-|api-audiences|authentication-' {etc manifests/kube-apiserver.yaml}",
			Risk:    checks.ReadOnly,
			Where:   effect.ControlPlaneNode,
		},
	},
}, authenticate)

func authenticate(p *checks.Pass, t collectors.Target) string {
	a, _ := checks.One(p, cluster.HowReached)
	_, gap := checks.One(p, cluster.NodeSummary)
	proxies := failingProxies(p)
	i := slices.IndexFunc(proxies, func(x collectors.Answer[functions.Errors]) bool {
		return interpret.CredentialsRejected.In(x.Value.Message)
	})
	switch {
	case i >= 0:
		p.Warn(t, "the ServiceAccount token of kube-proxy on %s is rejected", proxies[i].Target.Node).
			Quote(checks.Quote{Text: proxies[i].Value.Message, Writer: string(condition.KubeProxy)})
	case gap == nil:
		works(p, t, "this run's credentials (%s) were accepted", a.User)
	case gap.HTTPStatus == 401 && gap.Hop == "" && validClient(a, p):
		cause := "the API server responds with 401 Unauthorized to an unexpired client certificate of the cluster's CA"
		if a.Client.Subject != "" {
			cause += " (" + a.Client.Subject + ")"
		}
		p.Critical(t, "%s", cause).
			On(condition.APIServer, "")
	default:
		return lacking("", gap)
	}
	return ""
}

// validClient reports whether the run's certificate is in date, and names as its issuer the CA that the server was verified with.
func validClient(a cluster.Access, p *checks.Pass) bool {
	c := a.Client
	return c != nil && p.Now().After(c.NotBefore) && p.Now().Before(c.NotAfter) &&
		slices.ContainsFunc(a.CA, func(ca collectors.Cert) bool { return ca.Subject == c.Issuer })
}
