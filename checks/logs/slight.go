package logs

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// slightDelays reports whether the hit is of etcd's delays below its entry's threshold, in a log that was read live.
// etcd is never idle and logs each delayed request, so a lasting delay is a dense run of lines. In other logs it need
// not be: client-go logs client-side throttling at most once in 10 seconds.
// The size of a large response matters however long it took. Captures of early releases have no bursts.
func (r reading) slightDelays() bool {
	isEtcd := slices.Contains(r.Entry.Check.Logs, interpret.Etcd)
	return isEtcd && r.log.Node != "" && r.hit.Mild() && !r.hit.Large() && len(r.hit.Bursts) > 0
}

// candidates returns the periods in which the hit may have been a problem.
//
// Healthy members log a few slight delays now and then, and one short pause delays every request in flight.
// Such lines neither add up to a problem nor prolong one: only a storm counts, or a run of lines that is still going on.
func (r reading) candidates() (spans []logs.Span) {
	if !r.slightDelays() {
		return r.episodes()
	}
	for _, run := range r.runs() {
		if run.IsStorm() || r.silenceAfter(run.Span) <= stallOver && run.Worst >= r.Entry.Slow/2 {
			spans = append(spans, run.Span)
		}
	}
	return spans
}

// runs returns the bursts that are more than a short pause of the process, joined across brief gaps.
func (r reading) runs() (runs []logs.Burst) {
	for _, b := range r.hit.Bursts {
		if b.Last.Sub(b.First) <= logs.DelayPause || b.Count < r.Entry.Few {
			continue
		}
		if n := len(runs) - 1; n >= 0 && b.First.Sub(runs[n].Last) < logs.ErrorPause {
			runs[n].Last, runs[n].Count, runs[n].Worst = b.Last, runs[n].Count+b.Count, max(runs[n].Worst, b.Worst)
		} else {
			runs = append(runs, b)
		}
	}
	return runs
}

// slightHistory says how the episodes of slight delays end. The log need not fall silent for that.
func (r reading) slightHistory(x timeline.History) timeline.History {
	last := x.Episodes[len(x.Episodes)-1].Last
	x.Episodes, x.Paused = timeline.Group(x.Episodes), x.Until.Sub(last) > stallOver
	if len(x.Episodes) >= timeline.Recurrent {
		x.Hold = timeline.StallHold
	} else if x.Paused && r.hit.Last.After(last) {
		x.Repair = cmp.Or(x.Repair, "later delays were fewer or shorter")
	}
	return x
}
