package prometheus

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
)

// A past is one series of a range query, as a function of a scrape's age in seconds. 0 stands for no value.
type past struct {
	labels map[string]string
	value  func(ago int64) float64
}

// serveRange answers from scrapes that are 30 s apart.
func (s *shelf) serveRange(w http.ResponseWriter, r *http.Request) {
	number := func(name string) int64 {
		n, _ := strconv.ParseFloat(r.FormValue(name), 64)
		return int64(n)
	}
	s.points = (number("end")-number("start"))/number("step") + 1
	if s.past == nil {
		http.Error(w, `{"status":"error","error":"query processing would load too many samples"}`, http.StatusUnprocessableEntity)
		return
	}
	var all []series
	for _, p := range append(s.past, part(scrapedPart, func(ago int64) float64 { return float64(s.now.Unix() - ago) })) {
		x := series{Metric: p.labels}
		for t := number("start"); t <= number("end"); t += number("step") {
			if v := p.value((s.now.Unix() - t + 29) / 30 * 30); v != 0 {
				x.Values = append(x.Values, [2]any{t, strconv.FormatFloat(v, 'f', -1, 64)})
			}
		}
		all = append(all, x)
	}
	json.NewEncoder(w).Encode(map[string]any{"status": "success", "data": map[string]any{"resultType": "matrix", "result": all}})
}

func part(name string, value func(ago int64) float64, labels ...string) past {
	p := past{map[string]string{partLabel: name}, value}
	for i := 0; i < len(labels); i += 2 {
		p.labels[labels[i]] = labels[i+1]
	}
	return p
}

// steps has the value first, and then each further value from an age on: first, age, value, age, value...
func steps(first float64, more ...float64) func(int64) float64 {
	return func(ago int64) float64 {
		v := first
		for i := 0; i < len(more) && float64(ago) <= more[i]; i += 2 {
			v = more[i+1]
		}
		return v
	}
}

func TestHistoryDatesGrowth(t *testing.T) {
	const end, day = 1_700_000_000, 86400
	now, old := time.Unix(end, 0), part(startedPart, steps(end-90*day))
	request := func(code, verb string, value func(int64) float64) past {
		return part("server-errors", value, "code", code, "verb", verb, "resource", "pods")
	}
	for name, c := range map[string]struct {
		period time.Duration
		past   []past
		want   []string
	}{
		"what grew before the period is left out": {time.Hour, []past{old, part("wal-fsync-1s", steps(70))}, nil},
		"two stalls": {time.Hour, []past{old, part("wal-fsync-1s", steps(70, 1800, 72, 1770, 73, 600, 74))},
			[]string{"wal-fsync-1s: 3 from 30m30s to 29m30s ago", "wal-fsync-1s: 1 from 10m30s to 10m0s ago"}},
		"a restart resets the counter": {time.Hour, []past{part(startedPart, steps(end-90*day, 1200, end-1210)), part("wal-fsync-1s", steps(70, 1200, 0, 600, 2))},
			[]string{"wal-fsync-1s: 2 from 10m30s to 10m0s ago"}},
		"a series appears with its first increment": {time.Hour, []past{old, part("apf-rejections", steps(0, 900, 50), "priority_level", "workload-low")},
			[]string{"apf-rejections=workload-low: 50 from 15m30s to 15m0s ago"}},
		"a series that is missing for a while has not grown": {time.Hour, []past{old, part("wal-fsync-1s", steps(70, 900, 0, 600, 70))}, nil},
		"series are matched and added up": {time.Hour, []past{old,
			request("500", "PUT", steps(0, 900, 15)), request("504", "GET", steps(9, 900, 24)), request("200", "GET", steps(9, 900, 999))},
			[]string{"server-errors: 30 from 15m30s to 15m0s ago"}},
		"a stall over several steps of a week is one episode": {7 * 24 * time.Hour, []past{old, part("wal-fsync-1s", steps(0, 2100, 5, 1680, 9, 1260, 12))},
			[]string{"wal-fsync-1s: 12 at some time from 42m0s to 21m0s ago"}},
	} {
		t.Run(name, func(t *testing.T) {
			server := &shelf{now: now, past: c.past}
			s, _ := open(t, server, Config{})
			rs, gap := s.History(t.Context(), collectors.Request{URL: member}, collectors.Etcd, c.period)
			if gap != nil {
				t.Fatal(gap)
			}
			var got []string
			for _, x := range (*lookback.State)(nil).AdvanceStored(now.Add(-c.period), rs, nil).Series {
				for _, g := range x.Episodes {
					got = append(got, fmt.Sprintf("%s: %.0f %sfrom %s to %s ago", x.Key, g.Count, map[bool]string{true: "at some time "}[g.Approximate], now.Sub(g.From), now.Sub(g.To)))
				}
			}
			if d := cmp.Diff(c.want, got); d != "" {
				t.Errorf("(-want +got):\n%s", d)
			}
			if server.points > maxPoints+3 || len(rs.Scraped) > 8 {
				t.Errorf("asked for %d points and kept %d readings", server.points, len(rs.Scraped))
			}
		})
	}
}

func TestHistorySelectsTheInstanceAndReportsFailure(t *testing.T) {
	server := &shelf{now: time.Unix(1_700_000_000, 0)}
	s, _ := open(t, server, Config{Match: `cluster="prod"`})
	if rs, gap := s.History(t.Context(), collectors.Request{URL: member}, collectors.Etcd, time.Hour); len(rs.Scraped) > 0 || gap == nil || !strings.Contains(gap.Detail, "too many samples") {
		t.Errorf("got %v, %v; want the server's error", rs, gap)
	}
	found, last := server.queries[1], server.queries[len(server.queries)-1]
	if !strings.Contains(found, `cluster="prod"`) || strings.Count(last, "{") != strings.Count(last, `{instance="10.0.0.11:2381",job="etcd"`) {
		t.Errorf("the instance was found by %s\nand read by %s", found, last)
	}
}

func TestHistoryAsksTheInstanceForADroppedCounter(t *testing.T) {
	const family = "etcd_server_proposals_failed_total"
	s, live := open(t, &shelf{now: time.Unix(1_700_000_000, 0), past: []past{part(startedPart, steps(1000))}, drops: family}, Config{})
	live.serves = "process_start_time_seconds 1000\n" + family + " 44\n"
	r := collectors.Scrapes(member, nil, metrics.Select{Name: family})[0]
	if h, _ := s.History(t.Context(), r, collectors.Etcd, time.Hour); len(h.Direct)+len(live.asked) > 0 {
		t.Errorf("asked the member before anything was found missing: %v", live.asked)
	}
	both(t, s, member, r.Want...)
	if h, gap := s.History(t.Context(), r, collectors.Etcd, time.Hour); gap != nil || len(h.Direct) != 1 || h.Direct[0].Totals["failed-proposals"] != 44 {
		t.Errorf("got %+v, %v; want the member's own 44", h.Direct, gap)
	}
}

func TestHistoryAsksTheInstanceForANativeHistogram(t *testing.T) {
	const family = "etcd_disk_backend_commit_duration_seconds"
	s, live := open(t, &shelf{now: time.Unix(1_700_000_000, 0), past: []past{part(startedPart, steps(1000))}, native: family}, Config{})
	live.serves = "process_start_time_seconds 1000\n" + strings.ReplaceAll(`# TYPE F histogram
F_bucket{le="1.024"} 5
F_bucket{le="+Inf"} 8
F_sum 9
F_count 8
`, "F", family)
	r := collectors.Scrapes(member, nil, metrics.Select{Name: family})[0]
	both(t, s, member, r.Want...)
	if h, gap := s.History(t.Context(), r, collectors.Etcd, time.Hour); gap != nil || len(h.Direct) != 1 || h.Direct[0].Totals["backend-commit-1s"] != 3 {
		t.Errorf("got %+v, %v; want the member's own 3", h.Direct, gap)
	}
}
