package trace

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/chrono"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Problem returns the origins of a problem's cause. Its symptoms only date it.
func (t *Tracer) Problem(p diagnose.Problem, groups []pending.Group) []origin.Origin {
	causes := append([]checks.Finding{p.Root}, p.Siblings...)
	all := slices.Clone(causes)
	for _, s := range p.Symptoms {
		if s.Status.Bad() {
			all = append(all, s.Finding)
		}
	}
	var first time.Time
	for _, f := range all {
		if p.Root.Has(c.Bottleneck) && f.Observation.Logged { // a log's run of delays may have begun with an earlier fault
			continue
		}
		first = chrono.EarlierKnown(first, f.Observation.During.From)
		for _, g := range groups {
			if reports(f, g) {
				first = chrono.EarlierKnown(first, g.Since)
			}
		}
	}
	var found []origin.Origin
	for _, f := range causes[:min(len(causes), maxOrigins)] {
		for _, g := range groups {
			if len(found) < maxOrigins && reports(f, g) {
				found = append(found, t.Group(g)...)
			}
		}
		object, since := t.target(f)
		if first = chrono.EarlierKnown(first, since); object == nil {
			object = t.attributes(f)
		}
		found = slices.Concat(found, object, t.manifests(f, p.Condition), suspectsOfUpdate(f))
	}
	switch p.Condition {
	case c.SeatsExhausted, c.RequestsQueued, c.LeaseRequestsQueued, c.APFRejecting,
		c.ExpensiveLists, c.ListStorm, c.RunawayWriter:
		for _, f := range all {
			for _, level := range f.Values(c.Level) {
				found = append(found, t.flowControl(level)...)
			}
		}
	case c.RBACDenied:
		for _, role := range t.deniedRoles(p.Root) {
			found = append(found, t.rbac(role)...)
		}
	}
	return t.finish(found, first)
}

// reports says whether the finding is about the group's pods.
func reports(f checks.Finding, g pending.Group) bool {
	switch f.Observation.Kind {
	case c.PodsUnschedulable:
		if f.Marked(pending.Gated) {
			return g.Turn == pending.Gate
		}
		reasons := f.Values(pending.SchedulerReason)
		isOfCause := slices.Contains(reasons, g.Pod().Key) && (g.Pod().Cohort == "" || g.Includes(f.Values(identity.Workload)))
		return g.Turn == pending.Unschedulable && (len(reasons) == 0 || isOfCause)
	case c.PodsNotStarting:
		return g.Failing() && slices.Contains(f.Values(pending.ExamplePod), g.Example)
	case c.NodeUninitialized:
		return slices.Contains(g.Reasons, pods.Uninitiated)
	case c.PodsNotScheduled:
		return g.Turn == pending.NoScheduler
	case c.PodsRejected:
		return g.Turn == pending.NotCreated && (f.Target.Name == g.Example ||
			slices.ContainsFunc(g.Workloads, func(w pending.Workload) bool {
				return slices.Contains(f.Values(c.Owner), w.Kind+" "+w.Namespace+"/"+w.Name)
			}))
	}
	return false
}

// target traces a finding that is about an API extension, and returns since when its status shows a fault.
func (t *Tracer) target(f checks.Finding) (found []origin.Origin, since time.Time) {
	id := entity.Of(f.Target)
	if f.Target.Component != collectors.Webhooks || id.Kind != entity.Object || id.Name == "" {
		return nil, since
	}
	var conditions []objects.Condition
	switch name := id.Name; id.Scope {
	case webhooks.Validating, webhooks.Mutating:
		names := f.Values(c.Webhook)
		found = t.webhooks(f.Observation.Kind, func(h webhooks.Hook) bool {
			return h.Target().Is(f.Target) && (names == nil || slices.Contains(names, h.Name))
		})
	case strings.ToLower(validatingPolicy.name):
		found = t.policy(name)
	case strings.ToLower(apiService.name):
		if o, ok := t.get(apiService, "", name).(*objects.APIService); ok {
			found, conditions = append(found, apiService.origin(o, "spec", "")), o.Status.Conditions
		}
	case strings.ToLower(definition.name):
		if o, ok := t.get(definition, "", name).(*objects.CustomResourceDefinition); ok {
			field := "spec"
			if f.Observation.Kind == c.ConversionFailing {
				field = "spec.conversion"
			}
			found, conditions = append(found, definition.origin(o, field, "")), o.Status.Conditions
		}
	}
	for _, x := range conditions {
		if x.Status == "False" && (x.Type == "Available" || x.Type == "Established") {
			since = x.LastTransitionTime.Time
		}
	}
	return found, since
}

// attributes traces the objects that a finding about something else names.
func (t *Tracer) attributes(f checks.Finding) (found []origin.Origin) {
	for _, name := range f.Values(c.Webhook) {
		found = append(found, t.webhookNamed(name, f.Observation.Kind)...)
	}
	refused, _ := controllers.Refused.One(t.snap) // files can show these without giving a group
	for _, r := range refused.By {
		if f.Observation.Kind == c.PodsRejected && r.Example == f.Target.Name {
			found = append(found, t.rejection(pending.Group{By: r.By, Refuser: r.Name, Example: r.Example, Said: r.Message})...)
		}
	}
	for _, name := range f.Values(c.Policy) {
		found = append(found, t.policy(name)...)
	}
	for _, owner := range f.Values(c.Owner) {
		k, id, _ := strings.Cut(owner, " ")
		switch namespace, name, _ := strings.Cut(id, "/"); k {
		case resourceQuota.name:
			found = append(found, t.field(resourceQuota, namespace, name, "spec", "")...)
		case disruptionBudget.name:
			found = append(found, t.field(disruptionBudget, namespace, name, "spec", "")...)
		case volumeClaim.name:
			found = append(found, t.defaultClass(namespace, name)...)
		}
	}
	return found
}

// manifests dates the local static pod manifests of a program that is misconfigured.
func (t *Tracer) manifests(f checks.Finding, cause c.Kind) (found []origin.Origin) {
	n, gap := host.Nodes.One(t.snap)
	programs, node := diagnose.Locate(f)
	if gap != nil || !trait.Has(cause, trait.InManifest) || f.Has(c.OutsideManifest) || f.Target.Component != collectors.Host && node != n.Name {
		return nil
	}
	for _, m := range n.Manifests {
		if slices.Contains(programs, c.Program(m.Role)) && !m.Modified.IsZero() {
			found = append(found, origin.Origin{Kind: origin.File, Name: m.Path, Action: origin.Modified, Time: m.Modified})
		}
	}
	return newestFirst(found)
}

// deniedRoles returns the bootstrap ClusterRoles of the identities that access reviews found denied.
func (t *Tracer) deniedRoles(f checks.Finding) (roles []string) {
	programs, _ := diagnose.Locate(f)
	elected := controllers.Elected
	if slices.Contains(programs, c.Scheduler) {
		elected = scheduler.Elected
	} else if !slices.Contains(programs, c.Controllers) {
		return nil
	}
	r, _ := elected.Rights.One(t.snap) // without a review, no identity is known
	if len(r.Denied) > 0 {
		roles = append(roles, r.User)
	}
	for _, account := range r.Barred {
		roles = append(roles, controllerRole+account)
	}
	return roles
}
