package functions

import (
	_ "embed"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/pods"
)

//go:embed schedule.md
var scheduleDoc string

// Schedule compares the pod that was bound last with those that wait.
var Schedule = measure(&checks.Check{
	ID:        "function-schedule",
	Component: collectors.Scheduler,
	Title:     "the scheduler binds pods",
	Doc:       scheduleDoc,
	Observes:  condition.ScheduleFails,
	Needs:     append([]collectors.Any{functions.Pods, pods.Waiting, cluster.Clock, cluster.Instances}, blockers...),
	Remedies: []checks.Remedy{
		{Title: "explain the pending pods", Command: "ktriage pending", Risk: checks.ReadOnly},
		{Title: "read the scheduler's log", Command: "{logs kube-scheduler}", Risk: checks.ReadOnly},
	},
}, schedule)

func schedule(p *checks.Pass, t collectors.Target) string {
	if blocked(p, t, condition.ScheduleFails, condition.Scheduler) {
		return ""
	}
	if n, _ := writes(p, create, "pods/binding", "2"); n > 0 {
		works(p, t, "%s bound in the window", checks.Count(n, "pod"))
		return ""
	}
	a, gap := checks.One(p, functions.Pods)
	waiting, _ := checks.One(p, pods.Waiting)
	for _, w := range waiting.Pods {
		untried := w.Cause == pods.Ignored || w.Cause == pods.Failing
		if untried && !w.Deleting && w.Scheduler == corev1.DefaultSchedulerName && w.Since.After(a.Scheduled.At) {
			return fmt.Sprintf("no pod was scheduled since %s began to wait %s ago", w.ID(), checks.Span(waiting.At.Sub(w.Since)))
		}
	}
	return lately(p, t, a.Scheduled, gap, "scheduled", cluster.RoleScheduler)
}
