package deliver

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/report"
)

func TestTheFirstRunAfterMissedOnesSaysThatTheClusterCanBeCheckedAgain(t *testing.T) {
	for name, c := range map[string]struct {
		unit         time.Duration
		stored, want []int
	}{
		"late starts":         {time.Minute, []int{0, 15, 33, 45, 62, 75}, nil},
		"a manual run":        {time.Minute, []int{0, 15, 30, 32, 45, 60, 75}, nil},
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
			if Owed(r, before, report.ToWebhook).Access == AccessRestored {
				got = append(got, at)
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
