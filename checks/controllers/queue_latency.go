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

//go:embed queue_latency.md
var queueLatencyDoc string

// QueueLatency looks for controllers whose objects wait long.
var QueueLatency = &checks.Check{
	ID:        "kcm-queue-latency",
	Component: collectors.Controllers,
	Title:     "workqueue items wait less than a second",
	Doc:       queueLatencyDoc,
	Observes:  condition.QueueSlow,
	Needs:     []collectors.Any{controllers.WorkQueues, controllers.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "search the log for errors, throttling and timeouts",
			Command: "{log kube-controller-manager 200} | grep -iE 'error|throttling|timeout'",
			Risk:    checks.ReadOnly,
		},
	},
	Run: queueLatency,
}

// waitLimit is experience, so it ends at a warning. The buckets are powers of
// ten; a second is an edge, and beyond ten nothing is told apart.
var waitLimit = checks.Limit{Seconds: 1, Share: 0.01, Status: checks.Warning, Source: expertLimit}

const (
	// several slow ones are needed for a verdict, however few there are in all.
	several = 3
	// steady is how many objects a queue must have had in the window: of one
	// that had a handful, the wait of a burst is not a habit.
	steady = 50
)

func queueLatency(p *checks.Pass) {
	for t, q := range leases.EachLeader(p, controllers.Elected, controllers.WorkQueues) {
		l, _ := checks.Of(p, controllers.Elected.Leads, t)
		if initialSync(l.Since) {
			p.Nothing(t, "became leader only %s ago and is in its initial sync", checks.Span(l.Since))
			continue
		}
		type judged struct {
			name string
			checks.LatencyVerdict
		}
		var bad []judged
		var n, above float64
		var thin float64 // the most items of a slow queue that has too few
		for _, x := range q.By {
			v := checks.JudgeLatency(x.Wait, waitLimit)
			if v.Basis == checks.OverLifetime {
				continue // every start of a controller manager has slow minutes in it
			}
			n, above = n+v.Count, above+v.Above
			if v.Status.Bad() && v.Above >= several && v.Count >= steady {
				bad = append(bad, judged{x.Name, v})
			} else if v.Status.Bad() {
				thin = max(thin, v.Count)
			}
		}
		switch {
		case len(bad) > 0:
			slices.SortFunc(bad, func(a, b judged) int { return cmp.Compare(b.Above, a.Above) })
			var names []controllers.Queue
			for _, b := range bad[1:] {
				names = append(names, controllers.Queue{Name: b.name})
			}
			b := bad[0]
			v := p.Warn(t, "in controller %s, workqueue latency %s", b.name, threshold.DescribeLatency(b.LatencyVerdict, "item")).
				Note(checks.NoteDetail, "%s", otherQueues(names)).
				Measure(condition.Latency, b.P99.Value)
			for _, b := range bad {
				v.SawAmount(controllers.WorkQueues, "wait in "+b.name, slowShare(b.LatencyVerdict), checks.RatioOf(waitLimit.Share), expertLimit).
					With(condition.Queue, b.name)
			}
		case q.Broken != "":
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "current workqueue latency unknown: %s", q.Broken))
		case n == 0:
			p.Nothing(t, "no workqueue activity in the window")
		default:
			v := p.OK(t, "of %s in the window, %.0f waited over a second", checks.Count(n, "object"), above).
				SawAmount(controllers.WorkQueues, "objects", checks.CountOf(n), checks.NoLimit, "")
			if thin > 0 {
				v.TooFewBy(steady / thin)
			}
		}
	}
}

// slowShare is the share of a queue's items that took longer than the limit.
func slowShare(v checks.LatencyVerdict) checks.Amount {
	return checks.RatioOf(v.Above/v.Count).As("%.0f of %.0f above %s", v.Above, v.Count, checks.Seconds(v.Edge))
}
