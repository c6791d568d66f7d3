package pendingview

import (
	"cmp"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// limits says what the answer does not cover.
func limits(s *layout.Screen, tb pending.Table) {
	s.Gap()
	if len(tb.NotModelled) > 0 {
		s.Row("Note", "ktriage's simulation of the scheduler leaves out "+phrase.And(tb.NotModelled)+".")
	}
	if tb.NotListed > 0 {
		s.Row("Note", phrase.Counted(tb.NotListed, "more Pending pod was", "more Pending pods were")+" not examined.")
	}
	var missing []part.Missing
	for _, u := range tb.Unseen {
		m := part.Missing{What: u.What, Why: cmp.Or(u.Detail, string(u.Reason)), Hint: u.Remedy}
		if u.What == "pods" { // the Pending ones are read separately
			m.What = "running pods"
		}
		if u.Kind == collectors.NotCaptured {
			m.Why, m.Hint = "the input does not contain that data", ""
		}
		missing = append(missing, m)
	}
	part.Unknown(s, missing)
}
