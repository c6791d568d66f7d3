package apiserver

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

type timePart struct {
	name     string
	quantity condition.Quantity
	seconds  float64
}

// split shows where an instance's request time went, and measures how much of a delay each part can account for.
// The delay is the finding's in seconds, over all its requests. It may be a small share of the instance's time, so
// a part that is not the largest can still cover it. Counts reduces a part to what the finding's metric includes.
func split(p *checks.Pass, v *checks.Verdict, delay float64, counts func(timePart) float64) {
	s, gap := checks.Of(p, apiserver.RequestTime, v.Target)
	if gap != nil || !v.Status.Bad() || delay <= 0 {
		return
	}
	parts := []timePart{
		{"APF wait", condition.InQueue, s.Queue}, {"admission webhooks", condition.InAdmission, s.Admission},
		{"etcd", condition.InStorage, s.Storage}, {"the API server itself", condition.InServer, s.Rest()},
	}
	slices.SortStableFunc(parts, func(a, b timePart) int { return cmp.Compare(b.seconds, a.seconds) })
	var words []string
	total, largest := s.Queue+s.Admission+s.Storage+s.Rest(), 0.0
	for _, x := range parts {
		words, largest = append(words, x.name+" "+checks.Percent(x.seconds/total)), max(largest, counts(x))
	}
	v.Note(checks.NoteReason, "%s of all request time is in %s", checks.Percent(parts[0].seconds/total), parts[0].name)
	v.Saw(apiserver.RequestTime, "request time", strings.Join(words, ", "), "", "")
	for _, x := range parts {
		if largest > 0 {
			v.Measure(x.quantity, min(1, counts(x)/min(delay, largest)))
		}
	}
}

// splitSLI is split for the requests of a latency SLI that are above a limit.
func splitSLI(p *checks.Pass, v *checks.Verdict, l apiserver.Latencies, h metrics.Histogram, j checks.LatencyVerdict, writes bool) {
	w, _ := checks.Of(p, apiserver.WriteWait, v.Target) // without it, all of the webhooks' time counts
	leftOut := max(0, w.Whole.Window.Sum-w.Without.Window.Sum)
	if j.Basis != checks.OverWindow {
		return
	}
	split(p, v, max(j.Above*j.Edge, h.Sum-(h.Count-j.Above)*j.Edge), func(x timePart) float64 {
		switch {
		case x.quantity == condition.InAdmission && !writes, x.quantity == condition.InQueue && !l.Whole:
			return 0
		case x.quantity == condition.InAdmission && !l.Whole: // an update that is retried calls its webhooks again, and only one call is left out
			return max(0, x.seconds-leftOut)
		}
		return x.seconds
	})
}
