package lookback

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

func TestATotalThatPrometheusLacksIsNotDatedByIt(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	reading := func(name string, ago time.Duration, slow float64) Reading {
		return Reading{collectors.Target{Component: collectors.Etcd, Name: name}, now.Add(-48 * time.Hour), now.Add(-ago), map[Key]float64{"wal-fsync-1s": slow}}
	}
	stored := []Reading{
		reading("dropped", 61*time.Minute, 0), reading("dropped", 20*time.Second, 0),
		reading("kept", 61*time.Minute, 4), reading("kept", 630*time.Second, 4), reading("kept", 10*time.Minute, 9), reading("kept", 20*time.Second, 9),
	}
	own := []Reading{reading("dropped", 0, 9), reading("kept", 5*time.Minute, 9), reading("kept", 0, 9)}
	got := new(State).AdvanceStored(now.Add(-time.Hour), History{Scraped: stored}, own).Series
	if len(got) != 2 || len(got[0].Episodes) != 1 || len(got[1].Episodes) != 1 {
		t.Fatalf("got %+v, want one episode of each member", got)
	}
	if g, want := got[0].Episodes[0], (Growth{From: now.Add(-48 * time.Hour), To: now, Count: 9, Approximate: true}); g != want {
		t.Errorf("dropped: got %+v, want %+v, which is for the logs to date", g, want)
	}
	if g, want := got[1].Episodes[0], (Growth{From: now.Add(-630 * time.Second), To: now.Add(-10 * time.Minute), Count: 5}); g != want {
		t.Errorf("kept: got %+v, want %+v", g, want)
	}
}

func TestATotalThatPrometheusLacksIsComparedWithItsUsualShare(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	reading := func(ago time.Duration, slow, all float64) Reading {
		return Reading{collectors.Target{Component: collectors.Etcd, Name: "cp-1"}, now.Add(-48 * time.Hour), now.Add(-ago),
			map[Key]float64{"wal-fsync-256ms": slow, walFsync + "_count": all}}
	}
	previous := &State{Processes: []Reading{reading(time.Hour, 1000, 1_000_000)}}
	stored := History{Scraped: []Reading{reading(20*time.Second, 0, 1_029_000)}}
	got := previous.AdvanceStored(now.Add(-time.Hour), stored, []Reading{reading(0, 1030, 1_030_000)}).Series
	want := Growth{From: now.Add(-time.Hour), To: now, Count: 30, OutOf: 30_000, Usual: 30, Approximate: true}
	if len(got) != 1 || len(got[0].Episodes) != 1 || got[0].Episodes[0] != want {
		t.Errorf("got %+v, want only %+v", got, want)
	}
}
