package reporttest

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/report"
)

// Noon is the time from which Period and RunAt count.
var Noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

// Period makes an exact period of two durations after Noon, such as "-5m".
func Period(from, to string) report.Period { return report.Period{From: after(from), To: after(to)} }

// Sometime makes an approximate one.
func Sometime(from, to string) report.Period {
	return report.Period{From: after(from), To: after(to), Approximate: true}
}

func after(s string) time.Time {
	d, err := time.ParseDuration(s)
	if err != nil {
		panic(err)
	}
	return Noon.Add(d)
}

// Stall is a slow disk on etcd/cp-2 that is not happening now: ended or, from three episodes on, recurring.
func Stall(periods ...report.Period) report.Problem {
	p := report.Problem{
		Check: "etcd-wal-fsync-slow", Component: "etcd", Target: Target("etcd/cp-2"), Status: checks.Info, Summary: "slow disk: WAL fsync took over 1s",
		State: condition.PhaseEnded, StateReason: "none since", Periods: periods, Episodes: len(periods), FirstSeen: periods[0].From, LastSeen: periods[len(periods)-1].To,
	}
	if len(periods) >= 3 {
		p.State, p.Dormant, p.Status = condition.PhaseRecurring, true, checks.Warning
		p.Remedies = []report.Remedy{{Title: "see what writes to the disk", Command: "iostat -x 1 5", Risk: checks.ReadOnly}}
	}
	return p
}

// RunAt is the report of a 10-second run that looked back one hour, and found these problems.
func RunAt(at string, problems ...report.Problem) *report.Report {
	r := Made("etcd-wal-fsync-slow etcd/cp-2 ok")
	r.StartedAt, r.DurationSeconds, r.WindowSeconds, r.Cluster.Name = after(at), 10, 10, "prod"
	r.LookBack = &report.LookBack{Since: r.StartedAt.Add(-time.Hour)}
	for _, p := range problems {
		r.Findings = append(r.Findings, report.Finding{Check: p.Check, Component: p.Component, Target: p.Target, Status: p.Status, Summary: p.Summary, Periods: p.Periods})
		if p.State == condition.PhaseEnded {
			r.Ended = append(r.Ended, p)
		} else {
			r.Problems, r.Status = append(r.Problems, p), p.Status
		}
	}
	return r
}
