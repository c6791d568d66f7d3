package run

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
)

const (
	// manyTimeouts is the number of findings from which a run has lost whole lists, and not just a late sample (heuristic).
	manyTimeouts = 20
	// longestStallPeriod is the most that a run waits for the next stall of a disk. It allows for a job that runs every minute.
	longestStallPeriod = 70 * time.Second
)

// doctorDespiteStalls repeats a live diagnosis whose result depends on the moment at which it began.
func (env *Env) doctorDespiteStalls(ctx context.Context, d DoctorOptions, baseline *report.Report) (Outcome, error) {
	out, err := env.doctorOnce(ctx, d, baseline)
	mayRepeat := func() bool { return err == nil && ctx.Err() == nil && len(d.Source.From) == 0 && d.Continue == nil }
	if mayRepeat() && out.beganInStall && stallPeriod(out.Report) == 0 {
		env.Note("the first requests timed out, and the API server answers now, so ktriage repeats them")
		if repeated, err := env.doctorOnce(ctx, d, baseline); err == nil {
			out = repeated
		}
	}
	if !mayRepeat() || d.Source.WindowSet || d.Wait > 0 || out.Report.Remembered {
		return out, err
	}
	period := stallPeriod(out.Report)
	if period <= d.Source.Window {
		return out, nil
	}
	env.Note("etcd's disk stalls about every %s, so ktriage samples for that long", checks.Span(period))
	d.Source.Window = period + windowStep
	d.Source.WindowSet = true
	d.Source.Timeout += period
	longer, err := env.doctorOnce(ctx, d, baseline)
	if err != nil || ctx.Err() != nil { // the first report still holds
		return out, nil
	}
	return longer, nil
}

// lostLists reports whether many checks could not run because a request timed out.
func lostLists(rep *report.Report) bool {
	timeouts := 0
	for _, f := range rep.Findings {
		if f.Status == checks.Unknown && f.Gap != nil && f.Gap.Reason == collectors.Timeout {
			timeouts++
		}
	}
	return timeouts >= manyTimeouts
}

// stallPeriod returns the time between the stalls of etcd's disk, if they are the first problem or an outage, and the next
// one is due soon. Otherwise it returns 0. Only a window that includes a stall shows who writes to the disk meanwhile.
func stallPeriod(rep *report.Report) time.Duration {
	i := slices.IndexFunc(rep.Problems, func(p report.Problem) bool { return p.Condition == condition.WALFsyncSlow })
	if i < 0 || (i > 0 && rep.Problems[i].Status != checks.Critical) {
		return 0
	}
	p := rep.Problems[i]
	stalls := slices.DeleteFunc(slices.Clone(p.Periods), func(x report.Period) bool { return x.Approximate })
	if len(stalls) < 2 {
		return 0
	}
	previous, last := stalls[len(stalls)-2], stalls[len(stalls)-1]
	period := last.From.Sub(previous.From).Round(time.Second)
	isOverdue := rep.StartedAt.Sub(last.To) > period
	if period > longestStallPeriod || isOverdue {
		return 0
	}
	return period
}
