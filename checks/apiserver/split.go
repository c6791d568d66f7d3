package apiserver

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

// split shows where an instance's request time went, and measures how much of a delay each stage can account for.
// The delay is the finding's in seconds, over all its requests. It may be a small share of the instance's time, so
// a stage that is not the largest can still cover it. Counts reduces a stage's seconds to what the finding's metric includes.
func split(p *checks.Pass, v *checks.Verdict, delay float64, counts func(stage budget.Stage, seconds float64) float64) {
	stages, gap := checks.Of(p, apiserver.RequestStages, v.Target)
	b := budget.OfAllRequests(v.Target, stages)
	if gap != nil || len(b.Parts) == 0 || !v.Status.Bad() || delay <= 0 {
		return
	}
	slices.SortStableFunc(b.Parts, func(x, y budget.StageTime) int { return cmp.Compare(y.Seconds, x.Seconds) })
	counted := func(x budget.StageTime) float64 { return counts(x.Stage, b.Count*x.Seconds) }
	var words []string
	largest := 0.0
	for _, x := range b.Parts {
		words, largest = append(words, stageName(x.Stage)+" "+checks.Percent(x.Seconds/b.Seconds)), max(largest, counted(x))
	}
	v.Note(checks.NoteReason, "%s of all request time is in %s", checks.Percent(b.Parts[0].Seconds/b.Seconds), stageName(b.Parts[0].Stage))
	v.Saw(apiserver.RequestStages, "request time", strings.Join(words, ", "), "", "")
	for _, x := range b.Parts {
		if largest > 0 {
			v.Measure(x.Stage.Quantity(), min(1, counted(x)/min(delay, largest)))
		}
	}
}

func stageName(s budget.Stage) string {
	if s == budget.Queue {
		return "APF wait"
	}
	return s.Label()
}

// splitSLI is split for the requests of a latency SLI that are above a limit.
func splitSLI(p *checks.Pass, v *checks.Verdict, l apiserver.Latencies, h metrics.Histogram, j checks.LatencyVerdict, writes bool) {
	w, _ := checks.Of(p, apiserver.WriteWait, v.Target) // without it, all of the webhooks' time counts
	leftOut := max(0, w.Whole.Window.Sum-w.Without.Window.Sum)
	if j.Basis != checks.OverWindow {
		return
	}
	split(p, v, max(j.Above*j.Edge, h.Sum-(h.Count-j.Above)*j.Edge), func(stage budget.Stage, seconds float64) float64 {
		switch {
		case stage == budget.Admission && !writes, stage == budget.Queue && !l.Whole:
			return 0
		case stage == budget.Admission && !l.Whole: // an update that is retried calls its webhooks again, and only one call is left out
			return max(0, seconds-leftOut)
		}
		return seconds
	})
}
