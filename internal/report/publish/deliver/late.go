package deliver

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/incident"
)

// Late returns what is sent of a run that is older than the last one: the critical problems that no later run has announced.
// They are episodes, because the run does not show the present. The report that it returns describes the present instead.
func Late(r, last *report.Report) (present *report.Report, u Update) {
	present = memo(last)
	present.Tool, present.KubeFlags, present.OwnRules = r.Tool, r.KubeFlags, r.OwnRules
	var then []report.Incident
	for _, x := range present.Tracking.Incidents {
		if x.State == report.IncidentOpen && !slices.ContainsFunc(present.Problems, x.Problem.Is) {
			present.Problems = append(present.Problems, x.Problem)
		}
		if x.Worst == checks.Critical && (x.State != report.IncidentEnded || !x.Until.Before(r.StartedAt)) {
			x.State = report.IncidentOpen
			then = append(then, x)
		}
	}
	u.IsLate = true
	for _, x := range incident.Follow(then, r) {
		if x.Change == report.NewTrouble && x.Worst == checks.Critical {
			key := noticeKey(Key(r.Stamp().Cluster, r.StartedAt.UnixNano()), x.Incident, report.NoticeEpisode)
			u.Episodes = append(u.Episodes, Episode{x.Problem, []report.Period{{From: r.StartedAt, To: r.FinishedAt()}}, key})
		}
	}
	return present, u
}
