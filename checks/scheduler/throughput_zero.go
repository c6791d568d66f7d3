package scheduler

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed throughput_zero.md
var throughputZeroDoc string

// ThroughputZero looks for a scheduler that leads, has pods to place and tries
// none.
var ThroughputZero = &checks.Check{
	ID:        "scheduler-throughput-zero",
	Component: collectors.Scheduler,
	Title:     "the leading scheduler processes its queue",
	Doc:       throughputZeroDoc,
	Observes:  condition.PodsNotScheduled,
	Needs:     []collectors.Any{scheduler.Pending, scheduler.Attempts, scheduler.Elected.Leads, pods.Pending},
	Remedies: []checks.Remedy{
		{Title: "read the scheduler's latest log lines", Command: "{log kube-scheduler 100}", Risk: checks.ReadOnly},
		{
			Title:  "fail over to a standby replica",
			Action: command.RecipeWith(edit.RestartLeader, edit.RecipeOptions{Objects: []string{"lease/{component}"}}),
			Risk:   checks.Disruptive,
			If:     "the leader is hung",
		},
	},
	Run: throughputZero,
}

func throughputZero(p *checks.Pass) {
	for t, q := range leases.EachLeader(p, scheduler.Elected, scheduler.Pending) {
		n, gap := checks.Of(p, scheduler.Attempts, t)
		switch {
		case gap != nil:
			p.Unknown(t, gap)
			continue
		case q.Now.Active == 0 || q.Before.Active == 0 || n.Total() > 0:
			p.OK(t, "%.0f scheduling attempts in %s; %s queued", n.Total(), checks.Span(n.Elapsed), areIs(q.Now.Active)).
				Record(scheduler.Attempts, checks.Measurement{
					Field: "attempts", Value: checks.CountOf(n.Total()), Floor: true,
				})
			continue
		}
		// That it tries none for a whole window is experience; that pods wait at
		// which nobody has looked is seen apart from it.
		status := checks.Warning
		c, gap := checks.One(p, pods.Pending)
		ignored := 0
		if gap == nil {
			ignored = c.Sum(pods.Ignored).Past30s
		}
		waiting := ""
		if ignored > 0 {
			status = checks.Critical
			waiting = fmt.Sprintf("the scheduler has not attempted %s for 30s", checks.Count(ignored, "pending pod"))
		}
		p.Judge(t, status, "the leading scheduler has stalled, and made no attempt in %s although %s queued", checks.Span(n.Elapsed), areIs(q.Now.Active)).
			WithEffect("%s", waiting).
			SawAmount(scheduler.Pending, "active", checks.CountOf(q.Now.Active), checks.CountOf(0), "").
			Record(scheduler.Attempts, checks.Measurement{
				Field: "attempts", Value: checks.CountOf(0), Limit: checks.CountOf(1), Floor: true, Source: "project default",
			}).
			Number("active", q.Now.Active)
	}
}

func areIs(n float64) string {
	switch n {
	case 0:
		return "no pod is"
	case 1:
		return "1 pod is"
	}
	return fmt.Sprintf("%.0f pods are", n)
}
