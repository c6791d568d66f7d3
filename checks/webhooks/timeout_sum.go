package webhooks

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed timeout_sum.md
var timeoutSumDoc string

// TimeoutSum adds up how long webhooks of the same request may hang.
var TimeoutSum = &checks.Check{
	ID:        "webhook-timeout-sum",
	Component: collectors.Webhooks,
	Title:     "webhook timeouts add up to less than the request timeout",
	Doc:       timeoutSumDoc,
	Observes:  condition.Hazard,
	Needs:     configNeeds,
	Remedies: []checks.Remedy{
		{
			Title: "list the webhook timeouts in call order",
			Command: "kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations -o " +
				"custom-columns='NAME:.metadata.name,TIMEOUTS:.webhooks[*].timeoutSeconds'",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "lower the timeouts of webhooks that match the same resources",
			Command: "kubectl edit mutatingwebhookconfigurations,validatingwebhookconfigurations",
			Risk:    checks.Disruptive,
		},
	},
	Run: timeoutSum,
}

// requestLimit is how long the API server works on a write at most. Source:
// k8s.io/apiserver, endpoints/handlers/rest.go, requestTimeoutUpperBound.
const requestLimit = 34 * time.Second

// writesOf are requests that everything hangs on, and that are worth a word.
var writesOf = []struct{ group, resource string }{
	{"", "pods"}, {"coordination.k8s.io", "leases"}, {"", "nodes"}, {"", "nodes/status"}, {"", "namespaces"}, {"apps", "deployments"}, {"apps", "replicasets"}, {"", "services"}, {"", "configmaps"}, {"", "secrets"},
}

// timeoutSum adds up timeouts as the API server spends them: mutating webhooks are
// called one after the other, validating ones then all at once.
func timeoutSum(p *checks.Pass) {
	type sum struct {
		resource string
		takes    time.Duration
		by       []hook
	}
	var sums []sum
	seen := false
	for _, w := range writesOf {
		x := sum{resource: w.resource}
		for c := range each(p) {
			seen = true
			for _, h := range c {
				if !h.Takes(w.group, w.resource, admissionv1.Create, admissionv1.Update) || h.OptIn() || h.reach != nil && h.reach.Namespaces == 0 {
					continue
				}
				x.by = append(x.by, h)
			}
		}
		if !seen {
			return // each has said why
		}
		x.takes = totalWait(x.by)
		sums = append(sums, x)
	}
	worst := slices.MaxFunc(sums, func(a, b sum) int { return cmp.Compare(a.takes, b.takes) })
	if len(worst.by) == 0 {
		p.Nothing(webhooks.All, "no webhook matches essential resources")
		return
	}
	var names []string
	for _, h := range worst.by {
		names = append(names, fmt.Sprintf("%s %s", h.Name, checks.Span(h.Wait)))
	}
	s, effect := checks.OK, ""
	if worst.takes >= requestLimit {
		s, effect = checks.Info, "requests can fail even with failurePolicy=Ignore"
	}
	p.Judge(webhooks.All, s, "timeouts of webhooks on %s add up to %s (the request timeout is %s)", worst.resource, checks.Span(worst.takes), checks.Span(requestLimit)).
		WithEffect("%s", effect).Note(checks.NoteReason, "the timeouts are %s", checks.List(names, 5)).
		SawAmount(webhooks.Configured, "timeouts", checks.SpanOf(worst.takes).As("%s", strings.Join(names, ", ")), checks.SpanOf(requestLimit),
			"k8s.io/apiserver endpoints/handlers/rest.go requestTimeoutUpperBound")
}

// totalWait returns how long a write waits if all its webhooks time out.
// Mutating webhooks are called one after the other, and validating ones then all at once.
func totalWait(hooks []hook) time.Duration {
	var mutating, validating time.Duration
	for _, h := range hooks {
		if h.Kind == webhooks.Mutating {
			mutating += h.Wait
		} else {
			validating = max(validating, h.Wait)
		}
	}
	return mutating + validating
}
