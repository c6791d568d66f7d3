package dialogue

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/report"
)

func TestOnlyANewPlanThatStaysEndsTheWait(t *testing.T) {
	with := func(id string) *report.Problem { return &report.Problem{Plans: []report.Plan{{ID: id}}} }
	next := newSequel(&report.Report{Problems: []report.Problem{*with("applied")}})
	start := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, look := range []struct {
		seconds   time.Duration
		remaining *report.Problem
		want      bool
	}{
		{0, with("applied"), false}, {60, with("applied"), false}, {70, with("retry"), false}, {80, &report.Problem{}, false},
		{130, &report.Problem{}, false}, {140, with("retry"), false}, {170, with("retry"), false}, {190, with("retry"), true},
	} {
		if got := next.isDue(look.remaining, start.Add(look.seconds*time.Second)); got != look.want {
			t.Errorf("after %d s: got %t, want %t", look.seconds, got, look.want)
		}
	}
}
