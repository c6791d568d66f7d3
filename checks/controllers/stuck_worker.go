package controllers

import (
	"cmp"
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed stuck_worker.md
var stuckWorkerDoc string

// StuckWorker looks for workers that do not get done with one object.
var StuckWorker = &checks.Check{
	ID:        "kcm-stuck-worker",
	Component: collectors.Controllers,
	Title:     "no controller worker is stuck",
	Doc:       stuckWorkerDoc,
	Observes:  condition.QueueBacklog,
	Needs:     []collectors.Any{controllers.WorkQueues, controllers.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "read the controller manager's latest log lines",
			Command: "{log kube-controller-manager}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:  "fail over to a standby replica",
			Action: command.RecipeWith(edit.RestartLeader, edit.RecipeOptions{Objects: []string{"lease/{component}"}}),
			Risk:   checks.Disruptive,
			If:     "the leader is hung",
		},
	},
	Run: stuckWorker,
}

const (
	// stuckWarn is far beyond what one object takes, and beyond all timeouts of
	// requests to the API server but the one of a minute. It is experience, so
	// it ends at a warning.
	stuckWarn = time.Minute
	// stuckGrowth is how much of the window the age must have grown by: a
	// worker that got done in between and began anew is not stuck.
	stuckGrowth = 0.8
)

func stuckWorker(p *checks.Pass) {
	for t, q := range leases.EachLeader(p, controllers.Elected, controllers.WorkQueues) {
		slow := slices.DeleteFunc(slices.Clone(q.By), func(x controllers.Queue) bool { return x.Longest <= stuckWarn })
		slices.SortFunc(slow, func(a, b controllers.Queue) int { return cmp.Compare(b.Longest, a.Longest) })
		if len(slow) == 0 {
			x := slices.MaxFunc(q.By, func(a, b controllers.Queue) int { return cmp.Compare(a.Longest, b.Longest) })
			p.OK(t, "the longest-running worker of %s is at %s", checks.Count(len(q.By), "queue"), checks.Seconds(x.Longest.Seconds())).
				SawAmount(controllers.WorkQueues, "longest running, of "+x.Name, checks.SecondsOf(x.Longest.Seconds()), checks.SpanOf(stuckWarn), expertLimit)
			continue
		}
		if q.Broken != "" {
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "a worker of %s has spent %s on one item; progress unknown: %s", slow[0].Name, checks.Span(slow[0].Longest), q.Broken))
			continue
		}
		stuck := slices.DeleteFunc(slices.Clone(slow), func(x controllers.Queue) bool {
			return float64(x.Longest-x.LongestBefore) < stuckGrowth*float64(q.Elapsed)
		})
		if len(stuck) == 0 {
			p.OK(t, "a worker of %s spent %s on one item and finished", slow[0].Name, checks.Span(slow[0].Longest))
			continue
		}
		x := stuck[0]
		v := p.Warn(t, "a worker of controller %s has been stuck on one item for %s", x.Name, checks.Span(x.Longest)).
			Note(checks.NoteDetail, "%s", otherQueues(stuck[1:])).
			Number("longest", x.Longest.Seconds())
		for _, x := range stuck {
			v.SawAmount(controllers.WorkQueues, "longest running, of "+x.Name, checks.SpanOf(x.Longest), checks.SpanOf(stuckWarn), expertLimit).
				With(condition.Queue, x.Name)
		}
	}
}
