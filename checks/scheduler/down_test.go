package scheduler

import (
	"os"
	"testing"

	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/condition"
)

func TestAnExpiredLeaseAloneDoesNotShowThatTheSchedulersAreDown(t *testing.T) {
	for name, want := range map[string]condition.Kind{"may_not_forward_and_lost": condition.NoLeader, "all_crashing": condition.ProcessDown} {
		text, err := os.ReadFile("testdata/scheduler-down/" + name + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		if got := checktest.Findings(t, string(text), Down)[0].Observation.Kind; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
