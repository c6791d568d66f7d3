package run

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
)

// storedReadings is a Prometheus that has readings for one scrape URL, and fails for all others.
type storedReadings map[string][]lookback.Reading

func (storedReadings) Back(time.Duration) {}

func (p storedReadings) History(_ context.Context, r collectors.Request, _ collectors.Component, _ time.Duration) (lookback.History, *collectors.Gap) {
	if p[r.URL] == nil {
		return lookback.History{}, collectors.Gapf(collectors.ServerError, "too many samples")
	}
	return lookback.History{Scraped: p[r.URL]}, nil
}

func TestPrometheusDatesAStallOfAnEarlierProcess(t *testing.T) {
	s := newStage(t, "fresh").spec()
	s.LookBack = 6 * time.Hour
	without := Evaluate(t.Context(), s)
	s.Past = storedReadings{}
	if d := cmp.Diff(lines(without), lines(Evaluate(t.Context(), s))); d != "" {
		t.Errorf("failed queries changed the findings:\n%s", d)
	}

	member, stall := collectors.Target{Component: collectors.Etcd, Name: "cp-2"}, s.Started.Add(-3*time.Hour).UTC()
	reading := func(after time.Duration, slow float64) lookback.Reading {
		return lookback.Reading{Started: stall.Add(-900 * time.Hour), At: stall.Add(after), Totals: map[lookback.Key]float64{"wal-fsync-1s": slow}}
	}
	s.Past = storedReadings{lookback.Scrapes(without.Snapshot)[member].URL: {reading(-4*time.Hour, 7), reading(0, 7), reading(30*time.Second, 10)}}
	d := evaluateTwice(t, s).Diagnosis
	if len(d.Ended) != 1 {
		t.Fatalf("got %d ended problems, want 1", len(d.Ended))
	}
	want := []condition.Interval{{From: stall, To: stall.Add(30 * time.Second)}}
	if f := d.Ended[0].Root; f.Check != "etcd-wal-fsync-slow" || !f.Target.Is(member) || !slices.Equal(f.Episodes, want) {
		t.Errorf("got %s on %s in %v, want slow fsyncs on %s in %v", f.Check, f.Target, f.Episodes, member, want)
	}
}
