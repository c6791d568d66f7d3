package logs

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// registries list the objects that messages name. One that is no longer in its list ends
// the messages about it. A list that could not be read ends nothing.
var registries = []struct {
	entity string
	of     []condition.Kind // the conditions whose messages name such an object
	facts  []collectors.Any
	gone   func(p *checks.Pass, name string, r reading) (why string)
}{
	{"member", []condition.Kind{condition.PeerUnreachable, condition.PeerLatencyHigh}, []collectors.Any{etcd.Members}, memberGone},
	{"api", []condition.Kind{condition.APIServiceDown}, []collectors.Any{webhooks.Extensions}, apiServiceGone},
	{"kind", []condition.Kind{condition.ConversionFailing}, []collectors.Any{webhooks.Defined}, definitionGone},
	{
		"webhook", []condition.Kind{condition.WebhookFailing, condition.WebhookSkipped},
		[]collectors.Any{knownWebhooks, webhooks.Configured}, webhookGone,
	},
}

// knownWebhooks makes do with one of the two lists, as in a paste of a single configuration.
var knownWebhooks = &collectors.Fact[[]webhooks.Hook]{
	ID: "webhooks.known", Doc: "the admission webhooks of the configurations that could be read", Partial: true,
	Targets: webhooks.Configured.Targets, Ask: webhooks.Configured.Ask, Fold: webhooks.Configured.Fold,
}

func needs(c *interpret.Check) []collectors.Any {
	out := []collectors.Any{logs.Seen}
	for _, x := range registries {
		if slices.Contains(x.of, c.Condition) {
			out = append(out, x.facts...)
		}
	}
	return out
}

// Registries returns the IDs of the facts that end messages, which only the cluster can answer.
func Registries() (ids []string) {
	for _, x := range registries {
		for _, f := range x.facts {
			ids = append(ids, f.Name())
		}
	}
	return ids
}

// deleted says how the object that a message names is known to be gone, or returns "".
func deleted(p *checks.Pass, r reading) string {
	for _, x := range registries {
		if name := r.Entities[x.entity]; name != "" && !r.log.Period && slices.Contains(x.of, r.Entry.Check.Condition) {
			return x.gone(p, name, r)
		}
	}
	return ""
}

func memberGone(p *checks.Pass, name string, _ reading) string {
	id, err := strconv.ParseUint(name, 16, 64)
	list, gap := checks.One(p, etcd.Members)
	if err != nil || gap != nil || !list.Listed || list.Loose ||
		slices.ContainsFunc(list.Members, func(m etcd.Member) bool { return m.ID == id }) {
		return ""
	}
	return "that peer is no longer in the member list"
}

func webhookGone(p *checks.Pass, name string, r reading) string {
	known, _ := checks.One(p, knownWebhooks)
	known = slices.DeleteFunc(slices.Clone(known), func(h webhooks.Hook) bool { return h.Name != name })
	all, gap := checks.One(p, webhooks.Configured)
	switch {
	case len(known) == 0 && gap == nil && (len(all) == 0 || r.log.Node != ""): // a paste of some may omit it
		return "that webhook is no longer configured"
	case len(known) > 0 && r.Entry.Check.Condition == condition.WebhookFailing &&
		!slices.ContainsFunc(known, func(h webhooks.Hook) bool { return h.Closed }):
		return "its failurePolicy is now Ignore"
	}
	return ""
}

func apiServiceGone(p *checks.Pass, name string, r reading) string {
	all, gap := checks.One(p, webhooks.Extensions)
	named := func(e webhooks.Extension) bool { return e.Name == name || e.GroupVersion() == name }
	if gap != nil || r.log.Node == "" || slices.ContainsFunc(all, named) {
		return ""
	}
	return "that APIService no longer exists"
}

// definitionGone takes a kind as the API server prints it: "example.com/v1, Kind=Widget".
func definitionGone(p *checks.Pass, kind string, r reading) string {
	group, _, qualified := strings.Cut(kind, "/")
	all, gap := checks.One(p, webhooks.Defined)
	if gap != nil || all.Truncated || !qualified || r.log.Node == "" {
		return ""
	}
	for served := range all.Served {
		if _, of, _ := strings.Cut(served, "."); of == group {
			return ""
		}
	}
	return "no CRD of that group exists any more"
}
