package webhooks

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/policy"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed manifests.md
var manifestsDoc string

// manifests judges the webhooks and policies that are loaded from files. They have no API object, so only the metrics name them.
var manifests = &checks.Check{
	ID:        "admission-manifests",
	Component: collectors.Webhooks,
	Title:     "the webhooks and policies that are loaded from files work",
	Doc:       manifestsDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{apiserver.AdmissionManifests, apiserver.HookCalls, apiserver.PolicyDenials, webhooks.Configured},
	Remedies:  []checks.Remedy{policy.FindFiles},
	Run:       judgeManifests,
}

var (
	findReloadErrors = checks.Remedy{
		Title:   "find the file and its error in the API server logs",
		Command: "{logs kube-apiserver} | grep -i 'manifest' | grep -i reload",
		Risk:    checks.ReadOnly,
	}
	correctFiles = checks.Remedy{Title: "correct the file before the API server restarts", Risk: checks.Disruptive, Where: effect.EachControlPlaneNode}
	speedUp      = checks.Remedy{Title: "scale up the webhook's backend", Risk: checks.Disruptive}
	narrowInFile = checks.Remedy{
		Title: "narrow the webhook's rules in its file", If: "it need not see all of these requests", Risk: checks.Disruptive,
		Where: effect.EachControlPlaneNode, Cost: effect.Cost{Undo: "restore the file", GivesUp: "the webhook's protection for the requests that it no longer sees"},
	}
	ignoreInFile = checks.Remedy{
		Title: "set failurePolicy: Ignore in the webhook's file", If: cannotWait, Risk: checks.Disruptive,
		Where: effect.EachControlPlaneNode, Cost: effect.Cost{Undo: "restore the file", GivesUp: "the webhook's protection for as long as calls to it fail"},
	}
)

func judgeManifests(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Webhooks, Name: "admission-manifests"}
	answers, _ := checks.All(p, apiserver.AdmissionManifests) // other checks report unreadable metrics
	var plugins, rejected []string
	for _, a := range answers {
		plugins, rejected = append(plugins, a.Value.Plugins...), append(rejected, a.Value.Rejected...)
	}
	if len(plugins) == 0 {
		p.Nothing(all, "no API server was seen to load webhooks or policies from files")
		return
	}
	if rejected = slices.Compact(slices.Sorted(slices.Values(rejected))); len(rejected) > 0 {
		p.Warn(all, "the files of %s fail to load", checks.List(rejected, 4)).
			WithEffect("the API server keeps its previous configuration, and would not start with these files").
			Saw(apiserver.AdmissionManifests, "failed to reload", checks.List(rejected, 4), "", "").OnlyRemedy(findReloadErrors, correctFiles)
	} else {
		p.OK(all, "the files are loaded")
	}
	judgeStaticWebhooks(p, plugins)
	denials, _, elapsed := addTallies(p, apiserver.PolicyDenials)
	for _, name := range slices.Sorted(maps.Keys(denials)) {
		if n := denials[name].Window; n > 0 && apiserver.IsStaticPolicy(name) {
			p.Info(collectors.Target{Component: collectors.Webhooks, Name: "static-policy/" + name},
				"policy %s, which is loaded from a file, denied %s in %s", name, checks.Count(n, "request"), checks.Span(elapsed)).
				With(condition.Policy, name).SawAmount(apiserver.PolicyDenials, "denied", checks.CountOf(n), checks.NoLimit, "")
		}
	}
}

// judgeStaticWebhooks judges the webhooks of those plugins that were called in the window, and that no configuration object has.
func judgeStaticWebhooks(p *checks.Pass, plugins []string) {
	calls := readCalls(p)
	configured, gap := checks.One(p, webhooks.Configured)
	byName := func(a, b apiserver.Hook) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Type, b.Type)) }
	for _, h := range slices.SortedFunc(maps.Keys(calls.by), byName) {
		tr := calls.by[h]
		wasCalled := tr.Calls.Window.Count+tr.Failed.Window > 0
		hasObject := slices.ContainsFunc(configured, func(x webhooks.Hook) bool { return x.Name == h.Name && x.Type() == h.Type })
		if !wasCalled || hasObject || !slices.Contains(plugins, h.Plugin()) {
			continue
		}
		t := collectors.Target{Component: collectors.Webhooks, Name: "static-validating-webhook/" + h.Name}
		if h.Type == "admit" {
			t.Name = "static-mutating-webhook/" + h.Name
		}
		if gap != nil { // it may have an object after all
			p.Unknown(t, gap)
			continue
		}
		if v := judgeStaticWebhook(p, t, h, calls).With(condition.Webhook, h.Name); v.Status.Bad() {
			v.Flag(condition.ClusterWide) // its selectors are unknown
		}
	}
}

func judgeStaticWebhook(p *checks.Pass, t collectors.Target, h apiserver.Hook, calls calls) *checks.Verdict {
	tr, subject := calls.by[h], "webhook "+h.Name+", which is loaded from a file,"
	latency := checks.JudgeLatency(tr.Calls, checks.Limit{Seconds: slowWarn, Share: slowShare, Status: checks.Warning, Source: slowSource})
	switch failed := tr.Failed.Window + tr.Internal.Window; {
	case failed > 0:
		v := p.Warn(t, "%s failed, so the API server rejected %s %s", subject, checks.Count(failed, "request"), calls.span()).
			Observes(condition.WebhookFailing).SawAmount(apiserver.HookCalls, "failed", checks.CountOf(failed), checks.CountOf(0), "").
			OnlyRemedy(findCallErrors, policy.FindFiles, repairBackend)
		if tr.Failed.Window > 0 { // failurePolicy does not apply to the API server's internal errors
			v.Remedy(ignoreInFile)
		}
		return v
	case tr.Opened.Window > 0:
		return p.Warn(t, "%s failed, so %s bypassed it %s", subject, checks.Count(tr.Opened.Window, "request"), calls.span()).
			Observes(condition.WebhookSkipped).SawAmount(apiserver.HookCalls, "failed open", checks.CountOf(tr.Opened.Window), checks.CountOf(0), "").
			OnlyRemedy(findCallErrors, policy.FindFiles, repairBackend)
	case latency.Status.Bad():
		mean := tr.Calls.Window.Mean()
		v := p.Warn(t, "%s takes %s on average (%.0f of %.0f calls took over %s)", subject, checks.Seconds(mean), latency.Above, latency.Count, checks.Seconds(latency.Edge)).
			Observes(condition.WebhookSlow).Measure(condition.Mean, mean).Measure(condition.Latency, latency.P99.Value).
			SawAmount(apiserver.HookCalls, "p99", checks.SecondsOf(latency.P99.Value), checks.SecondsOf(slowWarn), slowSource).
			OnlyRemedy(policy.FindFiles, speedUp, narrowInFile)
		if h.Type == "admit" {
			v.Flag(condition.Serial)
		}
		return v
	case tr.Denied.Window > 0:
		return p.Info(t, "%s denied %s %s", subject, checks.Count(tr.Denied.Window, "request"), calls.span()).Flag(condition.Notable).
			SawAmount(apiserver.HookCalls, "denied", checks.CountOf(tr.Denied.Window), checks.NoLimit, "")
	}
	return p.OK(t, "%s answered %s %s", subject, checks.Count(tr.Calls.Window.Count, "call"), calls.span()).SampledLatency(latency)
}
