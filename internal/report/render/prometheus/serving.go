package prometheus

import (
	"io"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

// Serving is what an exporter knows besides a report.
type Serving struct {
	// Report is nil unless it tells how the cluster is now.
	Report *report.Report
	// Age is that of the last report, be it of now or not; nil if there was none.
	Age    *time.Duration
	Failed int // runs since then that made none
	Every  time.Duration
}

// WriteServed writes the metrics of an exporter. Without a report of now, the
// status is unknown, and there are no verdicts.
func WriteServed(w io.Writer, s Serving) error {
	var out families
	out.add("ktriage_report_current", "1 if the metrics come from a current report, 0 if there is none.", one(s.Report != nil))
	if s.Age != nil {
		out.add("ktriage_report_age_seconds", "How long ago the run of the last report began.", s.Age.Seconds())
	}
	out.add("ktriage_report_interval_seconds", "How often a run begins.", s.Every.Seconds())
	out.add("ktriage_runs_failed", "Runs that made no report since the last one that did.", float64(s.Failed))
	if s.Report == nil {
		for _, x := range statuses {
			out.add("ktriage_status", statusHelp, one(x == checks.Unknown), "status", x.String())
		}
		return out.write(w)
	}
	out.report(s.Report)
	return out.write(w)
}
