package controllers

import (
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/assess"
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
	Needs:     []collectors.Any{controllers.RejectedWrites, cluster.Clock},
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
	switch {
	case gap != nil && (gap.Reason == collectors.Forbidden || gap.Reason == collectors.NotAsked):
		p.Nothing(all, "the warning Events were not read: %s", gap.Reason) // the lag itself is reported
	case gap != nil:
		p.Unknown(all, gap)
	case len(writes) == 0:
		p.OK(all, "no controller has a recurring Event about a rejected write")
	}
	skew, _ := checks.One(p, cluster.Clock)
	now := p.Now().Add(skew)
	var due, over []controllers.RejectedWrite
	for _, w := range writes {
		if retries(w, now).Course().Phase == condition.PhaseEnded {
			over = append(over, w)
		} else {
			due = append(due, w)
		}
	}
	found := map[string]*checks.Verdict{}
	for _, w := range slices.Concat(due, over) {
		if found[w.Object] == nil && len(found) < maxRejectedObjects {
			found[w.Object] = assess.Date(reportRejected(p, w), retries(w, now))
		}
		if v := found[w.Object]; v != nil {
			v.With(condition.Queue, w.Queue).With(condition.Owner, w.Kind+" "+w.Object).
				Saw(controllers.RejectedWrites, w.Reason, fmt.Sprint(w.Count), "", "")
		}
	}
}

// retries dates a write. The back-off doubles, so its last pause was half of the whole time.
func retries(w controllers.RejectedWrite, now time.Time) assess.History {
	return assess.History{Episodes: []assess.Episode{{First: w.First, Last: w.Last}}, Until: now, Rhythm: w.Last.Sub(w.First) / 2}
}

func reportRejected(p *checks.Pass, w controllers.RejectedWrite) *checks.Verdict {
	v := p.Warn(collectors.Target{Component: collectors.Controllers, Name: w.Object},
		"%s: the API server rejected the write of %s for this %s %s: %s",
		w.Reason, w.Controller, w.Kind, checks.Count(w.Count, "time"), w.Message)
	by, name := controllers.Classify(w.Message)
	switch by {
	case controllers.ByWebhookCall, controllers.ByWebhook:
		v.With(condition.Webhook, name)
	case controllers.ByPolicy:
		v.With(condition.Policy, name)
	}
	return rejectedBy(v, by)
}
