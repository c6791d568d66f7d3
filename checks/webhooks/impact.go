package webhooks

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	ranking "github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// An impact is what it means that a webhook cannot be called.
type impact struct {
	status checks.Status
	words  string
	takes  []string // the vital resources that are concerned
}

// clusterScoped are the vital resources to which no namespace selector applies.
var clusterScoped = []string{"nodes", "nodes/status", "clusterroles"}

// impact tells it from the configuration alone. It is critical where writes
// are refused without which a cluster does not go on; what only concerns
// objects that ask for it, or what a condition in CEL may let pass, is not.
func (h hook) impact() impact {
	if !h.Closed {
		return impact{checks.Warning, "requests bypass the webhook (failurePolicy=Ignore)", nil}
	}
	takes := h.Vital()
	where := ""
	if h.reach != nil {
		if h.reach.Namespaces == 0 {
			takes = slices.DeleteFunc(takes, func(r string) bool { return !slices.Contains(clusterScoped, r) })
			if len(takes) == 0 {
				return impact{checks.Info, "its selector matches no namespace", nil}
			}
		} else if h.reach.Namespaces < h.all {
			where = fmt.Sprintf(" in %d of %s", h.reach.Namespaces, checks.Count(h.all, "namespace"))
		}
	}
	if len(takes) == 0 {
		return impact{checks.Warning, "writes of " + checks.List(h.resources(), 3) + where + " are rejected", nil}
	}
	what := checks.List(takes, 3)
	if h.Everything() {
		what = "all resources (including " + takes[0] + ")"
	}
	switch {
	case h.OptIn():
		return impact{checks.Warning, "writes of " + what + where + " are rejected if they match its objectSelector", takes}
	case h.Conditions > 0:
		return impact{checks.Warning, "writes of " + what + where + " are rejected if they meet its matchConditions", takes}
	}
	return impact{checks.Critical, "writes of " + what + where + " are rejected", takes}
}

// resources lists what the rules name.
func (h hook) resources() []string {
	var out []string
	for _, r := range h.Rules {
		for _, x := range r.Resources {
			if !slices.Contains(out, x) {
				out = append(out, x)
			}
		}
	}
	if len(out) == 0 {
		out = []string{"nothing"}
	}
	return out
}

// marks keeps for links which webhook it is and what it takes in.
func (h hook) marks(v *checks.Verdict, takes []string) {
	h.identify(v)
	for _, t := range takes {
		v.With(condition.Intercepts, t)
	}
	h.cover(v)
}

// identify records the webhook's name and its backend.
func (h hook) identify(v *checks.Verdict) {
	v.With(condition.Webhook, h.Name)
	if h.Service.Name != "" {
		v.With(condition.Service, h.Service.ID())
	} else {
		v.With(identity.BackendHost, h.Host)
	}
}

// holdsAll reports whether every request that a webhook's rules and namespaceSelector match needs its answer.
func (h hook) holdsAll() bool { return h.Closed && !h.OptIn() }

// cover records the namespaces whose requests go to the webhook. It concerns the whole cluster
// if it selects every new namespace, half of the existing ones, or the objects of nodes.
func (h hook) cover(v *checks.Verdict) {
	r := h.reach
	if r == nil {
		v.Flag(condition.ClusterWide)
		return
	}
	reachesAtLeast(v, r.Namespaces)
	switch {
	case checks.Finding(*v).Has(ranking.Slight) && r.Namespaces > 0: // it holds up no ordinary request in any of them
	case h.Namespaces.Matches(labels.Set{}), r.Namespaces > 1 && 2*r.Namespaces >= h.all, r.Leases,
		slices.ContainsFunc(h.Vital(), func(r string) bool { return slices.Contains(clusterScoped, r) }):
		v.Flag(condition.ClusterWide)
	case r.System:
		v.With(condition.Namespace, "kube-system")
	default:
		v.With(condition.Namespace, r.Example)
	}
}

// reachesAtLeast keeps the largest number of namespaces among the webhooks of a finding.
func reachesAtLeast(v *checks.Verdict, namespaces int) {
	if known, _ := checks.Finding(*v).Measured(condition.Namespaces); float64(namespaces) > known {
		v.Measure(condition.Namespaces, float64(namespaces))
	}
}

// failurePolicy is the field as an operator knows it.
func (h hook) failurePolicy() string {
	if h.Closed {
		return "Fail"
	}
	return "Ignore"
}

// hostile text is passed on with %s; a webhook is named by its own name only
// where its configuration has several.
func (c configuration) name(h hook) string {
	if len(c) == 1 {
		return ""
	}
	return h.Name + ": "
}

// why says in a few words why a webhook could not be called, if the error is a known one.
func why(message string) string {
	r, _ := interpret.Message(interpret.APIServer, message)
	return r.Why()
}

// certificateRejected reports whether a call failed on the webhook's serving certificate.
func certificateRejected(message string) bool {
	class, _ := interpret.Classify(message, lastwords.CertExpired, lastwords.CertRefused)
	return class != ""
}

// callTimedOut reports whether a call got no response in time.
func callTimedOut(message string) bool {
	class, _ := interpret.Classify(message, "unreachable", "timeout")
	return class == "timeout"
}
