package advise

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestNoRepairPicksOneOfTwoEqualSuspects(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	changed := func(setting string) (f checks.Finding) {
		f.Change = &condition.Change{Setting: setting}
		return f
	}
	p := diagnose.Problem{Root: changed("--runtime-config"), EqualSuspects: []checks.Finding{changed("--feature-gates")}}
	reverting := func(found ...string) []advice.Step {
		step := advice.Step{Role: checks.Repair, Action: &edit.File{Revert: &edit.Revert{Found: found}}}
		step.Line.Text = "ktriage fix revert 4f2a9c --ssh=cp-1"
		step.Line.Fixes = []command.Fix{{Route: command.OverSSH("cp-1")}}
		return []advice.Step{step}
	}
	withoutGuess := func(steps []advice.Step) []advice.Step { return weighed(newCase(Run{Snapshot: snapshot}, p), steps...) }

	got := withoutGuess(reverting("--runtime-config=a"))
	if len(got) != 1 || got[0].Role != checks.Inspect || got[0].Line.Text != "ktriage fix revert --ssh=cp-1" {
		t.Fatalf("got %+v, want only the list of changes", got)
	}
	if !strings.Contains(got[0].What, "--runtime-config and --feature-gates") {
		t.Errorf("got %q, want both settings", got[0].What)
	}
	if got := withoutGuess(reverting("--runtime-config=a", "--feature-gates=b")); !ranking(advice.Group(got)).hasCommand() {
		t.Errorf("got %+v, want the repair that covers both", got)
	}
}
