package webhooks

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed podsecurity_denies.md
var podSecurityDeniesDoc string

// PodSecurityDenies tells how much pod security refuses.
var PodSecurityDenies = &checks.Check{
	ID:        "podsecurity-denies",
	Component: collectors.Webhooks,
	Title:     "Pod Security admission denies no pods",
	Doc:       podSecurityDeniesDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{apiserver.SecurityDenials},
	Remedies: []checks.Remedy{
		{
			Title:   "list the pods rejected by Pod Security admission",
			Command: "kubectl get events -A --field-selector reason=FailedCreate | grep PodSecurity",
			Risk:    checks.ReadOnly,
		},
	},
	Run: podSecurityDenies,
}

func podSecurityDenies(p *checks.Pass) {
	by, gap, elapsed := addTallies(p, apiserver.SecurityDenials)
	g := by["denied"]
	t := collectors.Target{Component: collectors.Webhooks, Name: "podsecurity"}
	switch {
	case gap != nil:
		p.Unknown(webhooks.All, gap)
	case g.Window > 0:
		p.Info(t, "Pod Security admission denied %s in %s", checks.Count(g.Window, "request"), checks.Span(elapsed)).Flag(condition.Notable).
			SawAmount(apiserver.SecurityDenials, "denied", checks.CountOf(g.Window), checks.NoLimit, "")
	default:
		p.OK(t, "no request denied %s; %.0f before", since(elapsed), g.Lifetime-g.Window).
			SawAmount(apiserver.SecurityDenials, "denied", checks.CountOf(0), checks.NoLimit, "")
	}
}
