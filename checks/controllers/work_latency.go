package controllers

import (
	"cmp"
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed work_latency.md
var workLatencyDoc string

// WorkLatency looks for controllers that take long for each object.
var WorkLatency = &checks.Check{
	ID:        "kcm-work-latency",
	Component: collectors.Controllers,
	Title:     "controllers sync an object in under a second",
	Doc:       workLatencyDoc,
	Observes:  condition.ControllerSlow,
	Needs:     []collectors.Any{controllers.WorkQueues, controllers.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "search the log for throttling and slow API requests",
			Command: "{log kube-controller-manager 200} | grep -iE 'throttling|timeout|took'",
			Risk:    checks.ReadOnly,
		},
	},
	Run: workLatency,
}

// thorough are queues whose objects take long as they should: a namespace is
// emptied, every quota is counted anew.
var thorough = []string{"namespace", "resource_quota_controller_resource_changes", "resourcequota_primary", "volumes", "claims"}

func workLatency(p *checks.Pass) {
	for t, q := range leases.EachLeader(p, controllers.Elected, controllers.WorkQueues) {
		if l, _ := checks.Of(p, controllers.Elected.Leads, t); initialSync(l.Since) {
			p.Nothing(t, "became leader only %s ago and is in its initial sync", checks.Span(l.Since))
			continue
		}
		if q.Broken != "" {
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "current sync latency unknown: %s", q.Broken))
			continue
		}
		var bad []controllers.Queue
		var n, above float64
		words := map[string]checks.LatencyVerdict{}
		for _, x := range q.By {
			v := checks.JudgeLatency(x.Work, waitLimit)
			if v.Basis == checks.OverLifetime || slices.Contains(thorough, x.Name) {
				continue
			}
			n, above = n+v.Count, above+v.Above
			if v.Status.Bad() && v.Above >= several && v.Count >= steady {
				bad, words[x.Name] = append(bad, x), v
			}
		}
		switch {
		case len(bad) > 0:
			slices.SortFunc(bad, func(a, b controllers.Queue) int { return cmp.Compare(words[b.Name].Above, words[a.Name].Above) })
			x := words[bad[0].Name]
			v := p.Warn(t, "in controller %s, sync latency %s", bad[0].Name, threshold.DescribeLatency(x, "sync")).
				Note(checks.NoteDetail, "%s", otherQueues(bad[1:])).
				Measure(condition.Latency, x.P99.Value)
			for _, b := range bad {
				w := words[b.Name]
				v.SawAmount(controllers.WorkQueues, "work of "+b.Name, slowShare(w), checks.RatioOf(waitLimit.Share), expertLimit).
					With(condition.Queue, b.Name)
			}
		case n == 0:
			p.Nothing(t, "no workqueue activity in the window")
		default:
			p.OK(t, "of %s in the window, %.0f took over a second", checks.Count(n, "object"), above).
				SawAmount(controllers.WorkQueues, "objects", checks.CountOf(n), checks.NoLimit, "")
		}
	}
}
