package controllers

import (
	_ "embed"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/checks/internal/provisioner"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/namespaces"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed writes_rejected.md
var writesRejectedDoc string

// WritesRejected looks for controllers that keep retrying a rejected write.
var WritesRejected = &checks.Check{
	ID:        "kcm-writes-rejected",
	Component: collectors.Controllers,
	Title:     "no controller's writes are rejected repeatedly",
	Doc:       writesRejectedDoc,
	Observes:  condition.WritesRejected,
	Needs:     []collectors.Any{controllers.RejectedWrites, controllers.CronJobs, cluster.Clock, load.Attribution, apiserver.PolicyDenials, apiserver.HookCalls, apiserver.AdmissionManifests, webhooks.Policies, webhooks.Configured, cluster.HowReached, addon.Deployments, controllers.UnboundClaims, namespaces.PodSecurity},
	Remedies: []checks.Remedy{{
		Title:   "show the object's events",
		Command: "kubectl -n {ns} get events --field-selector involvedObject.name={obj}",
		Risk:    checks.ReadOnly,
	}},
	Run: writesRejected,
}

const maxRejectedObjects = 10

func writesRejected(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Controllers}
	writes, gap := checks.One(p, controllers.RejectedWrites)
	skew, _ := checks.One(p, cluster.Clock)
	now := p.Now().Add(skew)
	var due, over []controllers.RejectedWrite
	for _, w := range writes {
		if retries(p, w, now).Course().Phase == condition.PhaseEnded {
			over = append(over, w)
		} else {
			due = append(due, w)
		}
	}
	switch {
	case reportUnreported(p, due):
	case gap != nil && (gap.Reason == collectors.Forbidden || gap.Reason == collectors.NotAsked):
		p.Nothing(all, "the warning Events were not read: %s", gap.Reason) // the lag itself is reported
	case gap != nil:
		p.Unknown(all, gap)
	case len(writes) == 0:
		p.OK(all, "no controller has a recurring Event about a rejected write")
	}
	found := map[string]*checks.Verdict{}
	for _, w := range slices.Concat(due, over) {
		if found[w.Object] == nil && len(found) < maxRejectedObjects {
			found[w.Object] = timeline.Date(reportRejected(p, w), retries(p, w, now))
		}
		if v := found[w.Object]; v != nil {
			v.With(condition.Queue, w.Queue).With(condition.Owner, w.Kind+" "+w.Object).
				SawAmount(controllers.RejectedWrites, w.Reason, checks.CountOf(w.Count), checks.NoLimit, "")
		}
	}
}

// retries dates a write. The back-off doubles, so its last pause was half of the whole time.
// It ends with the policy or webhook that rejected it, not with its object: the next one would be rejected too.
func retries(p *checks.Pass, w controllers.RejectedWrite, now time.Time) timeline.History {
	h := timeline.History{Episodes: []timeline.Episode{{First: w.First, Last: w.Last}}, Until: now, Rhythm: w.Last.Sub(w.First) / 2}
	switch isDeleted := w.Name != "" && deleted(p, w); {
	case isDeleted && w.By == controllers.ByPolicy:
		h.Repair = "that policy no longer exists"
	case isDeleted:
		h.Repair = "that webhook no longer exists"
	case hasCreatedJob(p, w):
		h.Repair = "the CronJob has created its Job since"
	}
	return h
}

// hasCreatedJob reports whether a CronJob has made up for every time that was due when its Job was last rejected.
func hasCreatedJob(p *checks.Pass, w controllers.RejectedWrite) bool {
	cronJobs, _ := checks.One(p, controllers.CronJobs)
	return w.Kind == "CronJob" && w.Reason == "FailedCreate" && cronJobs.NextDue[w.Object].After(w.Last)
}

// deleted reports whether the cluster's list lacks what rejected a write. Files may omit it.
func deleted(p *checks.Pass, w controllers.RejectedWrite) bool {
	if access, gap := checks.One(p, cluster.HowReached); gap != nil || access.Server == "" {
		return false
	}
	switch w.By {
	case controllers.ByPolicy:
		all, gap := checks.One(p, webhooks.Policies)
		return gap == nil && !apiserver.IsStaticPolicy(w.Name) && !slices.ContainsFunc(all, func(x webhooks.Policy) bool { return x.Name == w.Name })
	case controllers.ByWebhook, controllers.ByWebhookCall:
		all, gap := checks.One(p, webhooks.Configured)
		return gap == nil && !loadsFiles(p) && !slices.ContainsFunc(all, func(x webhooks.Hook) bool { return x.Name == w.Name })
	}
	return false
}

// loadsFiles reports whether an API server may have webhooks that are no API objects.
func loadsFiles(p *checks.Pass) bool {
	answers, _ := checks.All(p, apiserver.AdmissionManifests)
	return slices.ContainsFunc(answers, func(a collectors.Answer[apiserver.Manifests]) bool { return len(a.Value.Plugins) > 0 })
}

func reportRejected(p *checks.Pass, w controllers.RejectedWrite) *checks.Verdict {
	x := rejection{by: w.By, name: w.Name, client: w.Controller, message: w.Message}
	if namespace, _, ok := strings.Cut(w.Object, "/"); ok {
		x.namespace = namespace
	}
	v := x.blame(p.Warn(collectors.Target{Component: collectors.Controllers, Name: w.Object},
		"%s: %s rejected the write of %s for this %s %s", w.Reason, x.rejecter(), w.Controller, w.Kind, checks.Times(w.Count)).
		About(subject.Object(w.Kind, w.Object)).Quoting(w.Message))
	if w.Reason == "ProvisioningFailed" && w.Kind == "PersistentVolumeClaim" {
		provisioner.Follow(p, v, w.Object, w.Message)
	}
	return v
}

// reportUnreported reports the steady rejections in the API servers' metrics that no Event accounts for.
func reportUnreported(p *checks.Pass, known []controllers.RejectedWrite) (found bool) {
	s, gap := checks.One(p, load.Attribution)
	if gap != nil {
		return false
	}
	for _, r := range s.Resources {
		rate := r.Sustained(func(t load.Traffic) float64 { return t.Rejected })
		c := s.User(load.Match(r.Name, append([]string{"delete"}, load.WriteVerbs...)...))
		if !r.Suspicion.Rejections || rate < load.SteadyRejections {
			continue
		}
		if r.During.Rejected < r.During.Writes() { // most sampled requests were those of others
			c = load.Client{}
		}
		x := denier(p, r.Before.Rejected)
		plural, _ := r.Split()
		if slices.ContainsFunc(known, func(w controllers.RejectedWrite) bool {
			return x.name != "" && w.Name == x.name || strings.Contains(w.Message, plural)
		}) {
			continue
		}
		v := p.Warn(collectors.Target{Component: collectors.Controllers, Name: r.Name},
			"%s rejects %.1f writes of %s per second, %s, which keeps retrying", x.rejecter(), rate, r.Name, culprit.After("from", s.Survey, c)).
			About(condition.Ref{Kind: condition.RefResource, Name: r.Name}).
			SawAmount(load.Attribution, "rejected writes", checks.RateOf(rate), checks.RateOf(load.SteadyRejections), "project default").
			With(condition.Resource, r.Name)
		x.client = strings.TrimPrefix(culprit.Name(s.Survey, c), "probably ")
		if c.User == "" {
			x.client = "the client"
		}
		if x.name == "" || c.User == "" {
			v.Flag(condition.Inferred)
		}
		if namespace, _, ok := load.ServiceAccount(c.User); ok {
			v.With(condition.Namespace, namespace)
		}
		culprit.Inspect(v, s.Survey, c)
		x.blame(v).OwnRemediesOnly, found = true, true
	}
	return found
}

// denier returns the one policy or webhook whose denials account for a rate of rejections. Their metrics name no resource.
func denier(p *checks.Pass, rate float64) rejection {
	rates := map[rejection]float64{}
	policies, _ := checks.All(p, apiserver.PolicyDenials)
	for _, a := range policies {
		for name, g := range a.Value.By {
			rates[rejection{by: controllers.ByPolicy, name: name}] += g.Window / max(1, a.Value.Elapsed.Seconds())
		}
	}
	hooks, _ := checks.All(p, apiserver.HookCalls)
	for _, a := range hooks {
		for hook, t := range a.Value.By {
			rates[rejection{by: controllers.ByWebhook, name: hook.Name}] += t.Denied.Window / max(1, a.Value.Elapsed.Seconds())
		}
	}
	maps.DeleteFunc(rates, func(_ rejection, denied float64) bool { return denied < 0.7*rate })
	if only := slices.Collect(maps.Keys(rates)); len(only) == 1 {
		return only[0]
	}
	return rejection{by: controllers.ByOther}
}
