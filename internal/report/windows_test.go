package report

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

func TestHeaderNamesTheWindowsThatWereUsed(t *testing.T) {
	member := func(name string, window time.Duration, notStored string) collectors.Sampling {
		target := collectors.Target{Component: collectors.Etcd, Name: name}
		return collectors.Sampling{Target: target, Window: window, Stored: notStored == "", NotStored: notStored}
	}
	full, restarted := member("a", 5*time.Minute, ""), member("b", 2*time.Minute, "")
	direct := member("c", 10*time.Second, "not scraped")
	for want, samplings := range map[string][]collectors.Sampling{
		"window 5m of Prometheus":                                {full},
		"window 2m of Prometheus":                                {restarted},
		"window 5m of Prometheus (etcd/b 2m, etcd/c 10s direct)": {full, restarted, direct},
		"10s window, sampled directly (not scraped)":             {direct},
		"0s window": nil,
	} {
		r := Report{Remembered: true, WindowSeconds: 300}
		r.setWindows(samplings)
		if got := r.WindowSummary(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestHeaderClaimsNoWindowIfNothingResponded(t *testing.T) {
	r := Report{Source: "live", WindowSeconds: 10, DurationSeconds: 0.1}
	if got, want := r.WindowSummary(), "no sample"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
