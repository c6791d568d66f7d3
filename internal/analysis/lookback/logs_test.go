package lookback

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/logs"
)

func TestSlowAppliesDateFsyncsOnlyIfNoOtherTimeIsPossible(t *testing.T) {
	const m = time.Minute
	burst := func(from time.Duration) Growth {
		return Growth{From: noon.Add(from), To: noon.Add(from + m), Count: 50}
	}
	const dated, undated = "etcd/a wal-fsync-256ms 10m0s 11m0s 90", "etcd/a wal-fsync-256ms 0s 30m0s 90"
	for _, tt := range []struct {
		name    string
		logFrom time.Duration
		bursts  []Growth
		want    string
	}{
		{"one burst in the whole log", 0, []Growth{burst(10 * m)}, dated},
		{"the start of the log is missing", 8 * m, []Growth{burst(10 * m)}, undated},
		{"later bursts can have other causes", 0, []Growth{burst(10 * m), burst(20 * m), burst(25 * m)}, undated},
	} {
		x := new(State).Advance(reading("etcd/a", 0, 30*m, map[Key]float64{"wal-fsync-256ms": 90})).Series[0]
		tally := logs.Tally{Logs: []logs.Log{{Of: "a", Role: "etcd", First: noon.Add(tt.logFrom), Last: noon.Add(30 * m)}}}
		x.dateByEffects(x.soleBursts(tt.bursts, tally), time.Hour)
		if diff := cmp.Diff([]string{tt.want}, episodesOf([]Series{x})); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.name, diff)
		}
	}
}
