package collectors

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/metrics"
)

func TestOnlyADroppedMetricThatIsReadIsAGap(t *testing.T) {
	set, err := metrics.Parse(strings.NewReader("new_total 1\nwait_count 2\nwait_sum 3\n"), nil)
	if err != nil {
		t.Fatal(err)
	}
	reply := Reply{Dropped: []string{"old_total", "errors_total", "wait_bucket"}}
	for name, tc := range map[string]struct {
		read func(*metrics.Set)
		gap  bool
	}{
		"a dropped counter":       {func(s *metrics.Set) { s.Sum("errors_total") }, true},
		"dropped buckets":         {func(s *metrics.Set) { metrics.Window{Last: s, Broken: "one sample"}.Latency("wait") }, true},
		"the count that was kept": {func(s *metrics.Set) { s.Sum("wait_count") }, false},
		"an alias that was kept":  {func(s *metrics.Set) { s.Sum(s.First("old_total", "new_total")) }, false},
		"a counter not yet born":  {func(s *metrics.Set) { s.Sum("panics_total") }, false},
	} {
		answers, gap := watchDropped([]Answered{{Reply: reply, Metrics: set}})
		if tc.read(answers[0].Metrics); (gap() != nil) != tc.gap {
			t.Errorf("%s: got the gap %v, want one: %v", name, gap(), tc.gap)
		}
	}
}

func TestTheGapOfANativeHistogramNamesTheScrapeOption(t *testing.T) {
	set, err := metrics.Parse(strings.NewReader("new_total 1\n"), nil)
	if err != nil {
		t.Fatal(err)
	}
	answers, gap := watchDropped([]Answered{{Reply: Reply{Dropped: []string{"wait"}, NativeOnly: []string{"wait"}}, Metrics: set}})
	answers[0].Metrics.Sum("wait_count")
	if got := gap(); got == nil || !strings.Contains(got.Remedy, "always_scrape_classic_histograms") {
		t.Errorf("got the gap %+v", got)
	}
}
