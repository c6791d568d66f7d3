package lookback

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/logs"
)

func TestAStormThatNoLogCoversIsListed(t *testing.T) {
	const m = time.Minute
	state := func(n float64, now time.Duration) *State {
		at := func(d time.Duration, n float64) Reading {
			return reading("etcd/a", longAgo, d, map[Key]float64{"slow-applies": n, "late-heartbeats": n})
		}
		return new(State).Advance(at(0, 0), at(30*time.Second, n), at(now+30*time.Second, n))
	}
	log := func(of string, from time.Duration) []logs.Log {
		return []logs.Log{{Of: of, Role: "etcd", First: noon.Add(from), Last: noon.Add(20 * m)}}
	}
	both := func(ago string) []string {
		tail := " within 30s, " + ago + " ago; no log of that time shows the delays"
		return []string{"sent 9000 heartbeats late" + tail, "9000 requests took over 100ms" + tail}
	}
	for name, c := range map[string]struct {
		state *State
		logs  []logs.Log
		since time.Duration
		want  []string
	}{
		"no log":                {state(9000, 20*m), nil, -m, both("20m")},
		"hours later":           {state(9000, 180*m), nil, -m, both("3h")},
		"a rotated log":         {state(9000, 20*m), log("a", 5*m), -m, both("20m")},
		"another member's log":  {state(9000, 20*m), log("b", -5*m), -m, both("20m")},
		"its log":               {state(9000, 20*m), log("a", -5*m), -m, nil},
		"before the period":     {state(9000, 20*m), nil, 5 * m, nil},
		"a few are no incident": {state(30, 20*m), nil, -m, nil},
	} {
		var got []string
		for _, u := range c.state.Unlogged(logs.Tally{Logs: c.logs}, noon.Add(c.since)) {
			got = append(got, u.Summary)
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
