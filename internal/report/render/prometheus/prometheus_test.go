package prometheus

import (
	"fmt"
	"strings"
	"testing"

	rt "github.com/ktriage/ktriage/internal/report/reporttest"
)

func TestAnEndedProblemHasOneSeriesWithItsLatestEpisode(t *testing.T) {
	var b strings.Builder
	if err := Write(&b, rt.RunAt("1h", rt.Stall(rt.Period("1m", "2m")), rt.Stall(rt.Period("5m", "6m"), rt.Period("9m", "10m")))); err != nil {
		t.Fatal(err)
	}
	const labels = `{check="etcd-wal-fsync-slow",component="etcd",target="etcd/cp-2"} `
	for series, value := range map[string]float64{
		"ktriage_problem_last_seen_timestamp_seconds" + labels: float64(rt.Noon.Unix() + 600),
		"ktriage_problem_episodes" + labels:                    2,
		"\nktriage_problems_ended ":                            2,
	} {
		if strings.Count(b.String(), series) != 1 || !strings.Contains(b.String(), fmt.Sprintf("%s%g\n", series, value)) {
			t.Errorf("want only %s%g in:\n%s", series, value, b.String())
		}
	}
}
