package scheduler

import (
	"os"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/effect"
)

func TestALeaseIsShortenedWithoutAQuestionIfItsHolderHasRestarted(t *testing.T) {
	ofStranger, err := os.ReadFile("testdata/scheduler-no-leader/orphaned.txtar")
	if err != nil {
		t.Fatal(err)
	}
	beforeRestart := strings.NewReplacer("laptop_", "cp-1_", "86400", "86400000", "2026-01-02T03:02:32.1", "2025-11-01T00:00:00.1")
	for input, asks := range map[string]bool{string(ofStranger): true, beforeRestart.Replace(string(ofStranger)): false} {
		f := checktest.Findings(t, input, NoLeader)[0]
		if f.Status != checks.Critical || len(f.Remedies) != 1 || (f.Remedies[0].When == effect.HolderIdle) != asks {
			t.Errorf("%s: got %+v, want a question: %t", f.Sentence(), f.Remedies, asks)
		}
	}
}
