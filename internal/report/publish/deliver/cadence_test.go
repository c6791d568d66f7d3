package deliver

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/report"
)

func TestTheFirstRunAfterMissedOnesSaysThatReportsHaveResumed(t *testing.T) {
	for name, c := range map[string]struct {
		unit         time.Duration
		stored, want []int
	}{
		"late starts":         {time.Minute, []int{0, 15, 33, 45, 62, 75}, nil},
		"a manual run":        {time.Minute, []int{0, 15, 30, 32, 45, 60, 75}, nil},
		"a few runs by hand":  {time.Second, []int{0, 2, 4, 20, 70}, nil},
		"one missed run":      {time.Minute, []int{0, 15, 45, 60, 75}, []int{45}},
		"locked out twice":    {time.Minute, []int{0, 15, 30, 45, 120, 195, 210}, []int{120, 195}},
		"only in the morning": {time.Hour, []int{8, 9, 10, 11, 32, 33, 34, 35, 56, 57, 58, 59, 82}, []int{32, 82}},
		"only on weekdays":    {day, []int{1, 2, 3, 4, 5, 8, 9, 10, 11, 12, 15, 16, 17, 18, 19, 22}, []int{8}},
	} {
		var before *report.Report
		var got []int
		for _, at := range c.stored {
			r := &report.Report{StartedAt: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(at) * c.unit)}
			Track(r, before, report.ToWebhook, report.ToEvents)
			TrackMissedRuns(r)
			if access := Owed(r, before, report.ToWebhook).Access; access == AccessResumed {
				got = append(got, at)
			} else if access != "" {
				t.Errorf("%s: nothing shows a lock-out, but the webhook gets %q at %d", name, access, at)
			}
			if access := Owed(r, before, report.ToEvents).Access; access != "" {
				t.Errorf("%s: the Events, which a locked-out run cannot write, get %q at %d", name, access, at)
			}
			Settle(r, report.ToWebhook)
			stored, _ := json.Marshal(r.Tracking)
			before = &report.Report{StartedAt: r.StartedAt}
			if err := json.Unmarshal(stored, &before.Tracking); err != nil {
				t.Fatal(err)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: announced at %v, want %v", name, got, c.want)
		}
	}
}

func TestAPauseIsOwedUntilTheWebhookHasGotIt(t *testing.T) {
	var r, before *report.Report
	for _, minute := range []int{0, 15, 45, 60} { // nothing is delivered
		before, r = r, &report.Report{StartedAt: time.Date(2026, 3, 1, 0, minute, 0, 0, time.UTC)}
		Track(r, before, report.ToWebhook)
		TrackMissedRuns(r)
	}
	const want = "NO REPORT WAS STORED between 2026-03-01 00:15:00 and 2026-03-01 00:45:00 (UTC)"
	if got := chat(r, before, Owed(r, before, report.ToWebhook)); !strings.Contains(got, want) || strings.Contains(got, "checked again") {
		t.Errorf("got %q, want %q and no claim of a lock-out", got, want)
	}
}
