package deliver

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/report"
)

const (
	// keptRuns gives three intervals. Their median is the schedule's, even after a pause or a manual run.
	keptRuns = 4
	// shortestSchedule is that of a CronJob. Runs that follow each other faster are no reason to expect another as soon.
	shortestSchedule = time.Minute
	day              = 24 * time.Hour
)

// TrackMissedRuns follows [Track] in a series that is stored only in the cluster. A run that is locked out tells the webhook,
// but cannot record that. A later run cannot tell such runs from runs that never started.
// So if runs are missing before r, the webhook is owed only what is known: the time in which no report was stored.
func TrackMissedRuns(r *report.Report) {
	t := r.Tracking
	if r.Sources.NoAccess != nil {
		return
	}
	runs := t.Cadence.Runs
	pauses := slices.DeleteFunc(slices.Clone(t.Cadence.Pauses), func(p report.Period) bool { return r.StartedAt.Sub(p.To) > 8*day })
	if usual := usualInterval(runs); usual > 0 && r.StartedAt.Sub(runs[len(runs)-1]) > max(usual, shortestSchedule)*3/2 {
		pause := report.Period{From: runs[len(runs)-1], To: r.StartedAt}
		// The nights and weekends that a schedule leaves out come again at the same time of day.
		isScheduled := slices.ContainsFunc(pauses, func(earlier report.Period) bool {
			days := pause.From.Sub(earlier.From).Round(day)
			return days > 0 && max(pause.From.Sub(earlier.From.Add(days)).Abs(), pause.To.Sub(earlier.To.Add(days)).Abs()) < usual/2
		})
		if !isScheduled {
			t.Cadence.Untold = &pause
		}
		pauses = append(pauses, pause)
	}
	runs = append(slices.Clone(runs), r.StartedAt)
	t.Cadence.Runs, t.Cadence.Pauses = runs[max(0, len(runs)-keptRuns):], pauses
}

// usualInterval returns the median time between runs, or zero before the second run.
func usualInterval(runs []time.Time) time.Duration {
	if len(runs) < 2 {
		return 0
	}
	var intervals []time.Duration
	for i, at := range runs[1:] {
		intervals = append(intervals, at.Sub(runs[i]))
	}
	slices.Sort(intervals)
	return intervals[len(intervals)/2]
}
