package etcd

import (
	"os"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

func TestOnlyAShortWindowDatesTheLossOfALeader(t *testing.T) {
	text, err := os.ReadFile("testdata/etcd-no-leader/one_has_just_lost_it.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for window, want := range map[time.Duration]bool{30 * time.Second: true, 5 * time.Minute: false} {
		findings := checktest.FindingsOver(t, window, string(text), NoLeader)
		if f := findings[len(findings)-1]; f.Status != checks.Warning || f.Has(timeline.JustBegan) != want {
			t.Errorf("window of %s: got %s with marks %q, want a warning that has just begun: %t", window, f.Status, f.Marks, want)
		}
	}
}
