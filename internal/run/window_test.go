package run

import (
	"context"
	"fmt"
	"io"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

func TestTheWindowGrowsOnlyWhileTheStatusCanChange(t *testing.T) {
	// Counts are those since the start of the window, at a second of it.
	type counts func(second int) (all, slow int)
	for _, tc := range []struct {
		name   string
		counts counts
		limit  checks.Status
		window time.Duration
		status checks.Status
		state  condition.State
	}{
		{"no slow request", func(s int) (int, int) { return 10 * s, 0 }, checks.Warning, 10 * time.Second, checks.OK, condition.Absent},
		{"one slow request in a hundred", func(s int) (int, int) { return 10 * s, s / 10 }, checks.Warning, 10 * time.Second, checks.OK, condition.Unobserved},
		{"a burst that is over", func(s int) (int, int) { return 10 * s, 4 }, checks.Warning, 15 * time.Second, checks.OK, condition.Unobserved},
		{"a slow request every 5 s", func(s int) (int, int) { return s / 5, s / 5 }, checks.Warning, 15 * time.Second, checks.Warning, condition.Present},
		{"a slow request every 10 s", func(s int) (int, int) { return s / 10, s / 10 }, checks.Warning, 30 * time.Second, checks.Warning, condition.Present},
		{"four in a hundred, steadily", func(s int) (int, int) { return 10 * s, 4 * s / 10 }, checks.Warning, 25 * time.Second, checks.Warning, condition.Present},
		{"only advice is in reach", func(s int) (int, int) { return s / 5, s / 5 }, checks.Info, 10 * time.Second, checks.OK, condition.Unobserved},
	} {
		t.Run(tc.name, func(t *testing.T) {
			start := time.Unix(1e9, 0)
			source := sourceFunc(func(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
				at, all, slow := start, 0, 0
				if r.Sample == collectors.Last {
					at = start.Add(r.After)
					all, slow = tc.counts(int(r.After.Seconds()))
				}
				body := fmt.Sprintf("# TYPE t histogram\nt_bucket{le=\"1\"} %d\nt_bucket{le=\"+Inf\"} %d\nt_sum %d\nt_count %[2]d\n", all-slow, all, slow)
				return &collectors.Reply{At: at, Status: 200, Body: io.NopCloser(strings.NewReader(body))}, nil
			})
			cs := []*checks.Check{latencyCheck(tc.limit)}
			s := Spec{Source: source, Window: 10 * time.Second}
			c := collectors.Collect(t.Context(), source, start, s.Window, collectors.Options{}, checks.Facts(cs)...)
			f := s.extend(t.Context(), c, cs, checks.Run(c.Snapshot, cs), time.Now())[0]
			if c.Snapshot.Window != tc.window || f.Status != tc.status || f.Observation.State != tc.state {
				t.Errorf("got %s (%v) after %s: %s; want %s (%v) after %s",
					f.Status, f.Observation.State, c.Snapshot.Window, f.Summary, tc.status, tc.state, tc.window)
			}

			s.WindowGrowsFor = func(id checks.ID) bool { return id != cs[0].ID }
			c = collectors.Collect(t.Context(), source, start, s.Window, collectors.Options{}, checks.Facts(cs)...)
			if s.extend(t.Context(), c, cs, checks.Run(c.Snapshot, cs), time.Now()); c.Snapshot.Window != s.Window {
				t.Errorf("the window has grown to %s for a check that is not selected", c.Snapshot.Window)
			}
		})
	}
}

// latencyCheck reports the status if more than 1% of the histogram t is above 1 s.
func latencyCheck(status checks.Status) *checks.Check {
	fact := &collectors.Fact[metrics.Latency]{
		ID: "test.latency", Targets: collectors.Single(collectors.Target{}),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{
				{Verb: collectors.Scrape, URL: "kube:/metrics", Sample: collectors.First},
				{Verb: collectors.Scrape, URL: "kube:/metrics", Sample: collectors.Last},
			}
		},
		Read: func(rs []collectors.Answered) (metrics.Latency, error) {
			l, _ := metrics.NewWindow(rs[0].Metrics, rs[1].Metrics, rs[0].At, rs[1].At).Latency("t")
			return l, nil
		},
	}
	return &checks.Check{ID: "test", Needs: []collectors.Any{fact}, Run: func(p *checks.Pass) {
		for target, l := range checks.Each(p, fact) {
			v := checks.JudgeLatency(l, checks.Limit{Seconds: 1, Share: 0.01, Status: status})
			p.Judge(target, v.Status, "%s", v).SampledLatency(v)
		}
	}}
}

func TestASymptomWithoutACauseWaitsForThinFindings(t *testing.T) {
	finding := func(s checks.Status, k condition.Kind) checks.Finding {
		return checks.Finding{Status: s, Observation: condition.Observation{Kind: k}}
	}
	rtt := finding(checks.Info, condition.PeerLatencyHigh)
	rtt.Thin, rtt.Shortfall = true, math.Inf(1)
	slow := finding(checks.Warning, condition.EtcdSlow)
	for name, tc := range map[string]struct {
		findings []checks.Finding
		want     bool
	}{
		"only advice":         {[]checks.Finding{rtt}, false},
		"a standing risk":     {[]checks.Finding{rtt, finding(checks.Warning, condition.DBFragmented)}, false},
		"a symptom":           {[]checks.Finding{rtt, slow}, true},
		"nothing to wait for": {[]checks.Finding{slow}, false},
		"its cause":           {[]checks.Finding{rtt, slow, finding(checks.Warning, condition.WALFsyncSlow)}, false},
		"a critical symptom":  {[]checks.Finding{rtt, finding(checks.Critical, condition.EtcdSlow)}, false},
	} {
		if got := NeedsSamples(tc.findings, 10*time.Second); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}

func TestSlowScrapesSkipSteps(t *testing.T) {
	for _, tc := range []struct{ window, elapsed, want time.Duration }{
		{10, 11, 15}, {25, 26, 30}, {28, 28, 30}, {10, 16, 20}, {20, 26, 30}, {10, 21, 30},
	} {
		if got := nextWindow(tc.window*time.Second, tc.elapsed*time.Second); got != tc.want*time.Second {
			t.Errorf("after a window of %ds that took %ds: got %s, want %ds", tc.window, tc.elapsed, got, tc.want)
		}
	}
}

func TestOneNamespacesTroubleDoesNotGrowTheWindow(t *testing.T) {
	thin := checks.Finding{Status: checks.OK, Thin: true, Shortfall: 100}
	symptom := func(k condition.Kind, namespaces ...string) checks.Finding {
		return checks.Finding(*(&checks.Verdict{Status: checks.Warning}).Observes(k).With(condition.Namespace, namespaces...))
	}
	for name, tt := range map[string]struct {
		checks.Finding
		want bool
	}{
		"a stalled Deployment":          {symptom(condition.WorkloadUnavailable), false},
		"a namespace's rejected pods":   {symptom(condition.PodsRejected, "preview"), false},
		"slow requests without a cause": {symptom(condition.APISlow), true},
	} {
		if got := NeedsSamples([]checks.Finding{thin, tt.Finding}, 10*time.Second); got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}
