package controllers

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed queue_depth.md
var queueDepthDoc string

// QueueDepth looks for controllers that do not keep up with their work.
var QueueDepth = &checks.Check{
	ID:        "kcm-queue-depth",
	Component: collectors.Controllers,
	Title:     "no controller has a workqueue backlog",
	Doc:       queueDepthDoc,
	Observes:  condition.QueueBacklog,
	Needs:     []collectors.Any{controllers.WorkQueues, controllers.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "search the log for sync errors",
			Command: "{log kube-controller-manager 200} | grep -i error",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "show the client rate limit and worker counts",
			Command: "{args kube-controller-manager --kube-api- --concurrent-}",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{depthWarnAt},
	Run:        queueDepth,
}

const (
	// depthWarn objects are more than any controller has waiting that keeps up.
	// An expert's number without a public source, so it ends at a warning.
	depthWarn = 100
	// settling is how long a new leader is busy with looking at everything
	// once: all its queues are long then.
	settling = 2 * time.Minute
	// drainsWithin is how long a backlog may take to drain.
	drainsWithin = 2 * time.Minute
	expertLimit  = "project default"
)

var depthWarnAt = checks.NewThreshold("warn", checks.InNumber, depthWarn, "workqueue depth", "project default")

func queueDepth(p *checks.Pass) {
	for t, q := range leases.EachLeader(p, controllers.Elected, controllers.WorkQueues) {
		l, _ := checks.Of(p, controllers.Elected.Leads, t)
		deep := slices.DeleteFunc(slices.Clone(q.By), func(x controllers.Queue) bool { return x.Depth <= p.At(depthWarnAt) })
		slices.SortFunc(deep, func(a, b controllers.Queue) int { return cmp.Compare(b.Depth, a.Depth) })
		grown := slices.DeleteFunc(slices.Clone(deep), func(x controllers.Queue) bool {
			left, drains := budget.TimeToDrain(x, q.Elapsed)
			return drains && left <= drainsWithin
		})
		switch {
		case len(deep) == 0:
			x := slices.MaxFunc(q.By, func(a, b controllers.Queue) int { return cmp.Compare(a.Depth, b.Depth) })
			p.OK(t, "the longest of %s holds %s", checks.Count(len(q.By), "queue"), checks.Count(x.Depth, "object")).
				SawAmount(controllers.WorkQueues, "depth of "+x.Name, checks.CountOf(x.Depth), checks.CountOf(p.At(depthWarnAt)), expertLimit)
		case initialSync(l.Since):
			p.Nothing(t, "became leader only %s ago; during the initial sync, workqueue %s has depth %.0f", checks.Span(l.Since), deep[0].Name, deep[0].Depth)
		case q.Broken != "":
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "workqueue %s has depth %.0f; trend unknown: %s", deep[0].Name, deep[0].Depth, q.Broken))
		case len(grown) == 0:
			p.OK(t, "workqueue %s has depth %.0f and is draining (%.0f %s earlier)", deep[0].Name, deep[0].Depth, deep[0].DepthBefore, checks.Span(q.Elapsed)).
				SawAmount(controllers.WorkQueues, "depth of "+deep[0].Name, checks.CountOf(deep[0].Depth), checks.CountOf(p.At(depthWarnAt)), expertLimit)
		default:
			x := grown[0]
			v := p.Warn(t, "%s", backlog(x, q.Elapsed)).
				Note(checks.NoteDetail, "%s earlier, the depth was %.0f", checks.Span(q.Elapsed), x.DepthBefore).
				Note(checks.NoteDetail, "%s", otherQueues(grown[1:])).
				Number("depth", x.Depth)
			for _, x := range grown {
				v.SawAmount(controllers.WorkQueues, "depth of "+x.Name, checks.CountOf(x.Depth), checks.CountOf(p.At(depthWarnAt)), expertLimit).
					With(condition.Queue, x.Name)
			}
		}
	}
}

// backlog describes a deep workqueue.
func backlog(q controllers.Queue, window time.Duration) string {
	if left, drains := budget.TimeToDrain(q, window); drains {
		return fmt.Sprintf("workqueue %s has depth %.0f; with new items arriving, it will take %s to drain", q.Name, q.Depth, checks.Span(left))
	}
	return fmt.Sprintf("workqueue %s has depth %.0f and is not draining", q.Name, q.Depth)
}

// initialSync reports whether a leader is inside the grace period after its election.
func initialSync(led time.Duration) bool {
	return timeline.Grace{Age: cmp.Or(led, timeline.UnknownAge), Wait: settling}.Waiting()
}

// otherQueues names further queues that are as bad.
func otherQueues(qs []controllers.Queue) string {
	if len(qs) == 0 {
		return ""
	}
	var names []string
	for _, q := range qs {
		names = append(names, q.Name)
	}
	return "other workqueues are affected too (" + checks.List(names, 3) + ")"
}
