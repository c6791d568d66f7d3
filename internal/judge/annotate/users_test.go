package annotate

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
)

func TestAnEndedStallNamesOnlyTheUsersOfItsTime(t *testing.T) {
	start := time.Unix(1_700_000_000, 0)
	span := func(from, to int) condition.Interval {
		return condition.Interval{From: start.Add(time.Duration(from) * time.Second), To: start.Add(time.Duration(to) * time.Second)}
	}
	var h host.History
	for i, name := range []string{"a", "b", "c", "d"} {
		step := span(10*i, 10*i+10)
		h.Steps = append(h.Steps, host.Step{From: step.From, To: step.To, Processes: []host.User{{Name: name, PID: 7, Written: 50 << 20}}})
	}
	for want, episodes := range map[string][]condition.Interval{
		"b":  {span(12, 18)},
		"ac": {span(-900, -890), span(3, 3), span(21, 29)},
		"":   {span(-3600, 40)}, // at some time in the last hour
	} {
		f := checks.Finding{Episodes: episodes}
		f.Observation.Course.Phase = condition.PhaseEnded
		got := ""
		for _, u := range usageDuring(h, f, span(30, 40)).Users {
			got += u.Name
		}
		if got != want {
			t.Errorf("%v: got %q, want %q", episodes, got, want)
		}
	}
}
