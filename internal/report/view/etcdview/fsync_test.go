package etcdview

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
)

func TestFsyncIsJudgedByWhatIsCertain(t *testing.T) {
	syncs := func(fast, slow int) []time.Duration {
		return slices.Concat(slices.Repeat([]time.Duration{time.Millisecond}, fast), slices.Repeat([]time.Duration{30 * time.Millisecond}, slow))
	}
	for _, c := range []struct {
		name    string
		took    []time.Duration
		stopped string
		enough  bool
		want    checks.Status
	}{
		{"nothing was timed", nil, "interrupted", false, checks.Unknown},
		{"all are fast", syncs(10029, 0), "", false, checks.OK},
		{"1 in 200 is slow", syncs(9980, 49), "", false, checks.OK},
		{"1 in 50 is slow", syncs(9829, 200), "", false, checks.Warning},
		{"few, but all are slow", syncs(0, 20), "interrupted", false, checks.Warning},
		{"few, and two are slow", syncs(10, 2), "interrupted", false, checks.Unknown},
		{"interrupted at the beginning", syncs(700, 0), "interrupted", false, checks.Unknown},
		{"time limit reached", syncs(700, 0), "time limit reached", true, checks.OK},
	} {
		d := NewFsync(now, "/var/lib/etcd", c.took, 2300, 10029, 10*time.Second, c.stopped, c.enough)
		if d.Status != c.want {
			t.Errorf("%s: %s (%s), want %s", c.name, d.Status, d.Summary, c.want)
		}
		n := 0
		for _, b := range d.Histogram {
			n += b.Count
		}
		if n != len(c.took) {
			t.Errorf("%s: the histogram has %d of %d syncs", c.name, n, len(c.took))
		}
		text(d.Draw, false)
	}
}

func TestFsyncText(t *testing.T) {
	took := slices.Concat(slices.Repeat([]time.Duration{700 * time.Microsecond}, 900), slices.Repeat([]time.Duration{10 * time.Millisecond}, 50), slices.Repeat([]time.Duration{30 * time.Millisecond}, 50))
	got := text(NewFsync(now, "/var/lib/etcd", took, 2300, 10029, 4*time.Second, "time limit reached", true).Draw, false)
	want := `WARNING  Too slow for etcd: fsync p99 is 30ms (recommended < 10ms)

Test      1000 writes of 2300 bytes to /var/lib/etcd took 4s (250/s).
Stopped   The test ended before all 10029 writes (time limit reached).

latency  p50    p90   p99   slowest
  fsync  700µs  10ms  30ms  30ms

duration      fsyncs
  up to 1ms      900  ████████████████████████████████████████
  up to 2ms        0
  up to 5ms        0
  up to 10ms      50  ██
  up to 20ms       0
  up to 50ms      50  ██                                        slow
`
	if d := cmp.Diff(strings.TrimSpace(want), strings.TrimSpace(got)); d != "" {
		t.Error(d)
	}
}
