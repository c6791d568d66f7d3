package advise

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestRepairsThatBeginAlikeBecomeOne(t *testing.T) {
	repairOf := func(basis advice.Basis, commands ...string) Repair {
		r := advice.NewRepair(advice.Grounds{Basis: basis})
		for _, text := range commands {
			r = r.With(advice.Step{Role: checks.Repair, Line: command.Line{Text: text}})
		}
		return r
	}
	proposed := []Repair{
		repairOf(advice.OfCheck, "bypass", "restart", "notify"), repairOf(advice.TracedObject, "delete"), repairOf(advice.Bypass, "bypass", "notify"),
	}
	for range proposed {
		proposed = append(proposed[1:], proposed[0])
		var got []string
		for _, r := range rank(proposed).merged() {
			for _, s := range r.Steps {
				got = append(got, s.Line.Text)
			}
			got = append(got, "|")
		}
		if want := []string{"bypass", "notify", "restart", "|", "delete", "|"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAReplacedRemedyIsRejectedWithAReason(t *testing.T) {
	run := emptyRun(t)
	run.Checks = []*checks.Check{{ID: "edit", Remedies: []checks.Remedy{{Title: "look around", Risk: checks.Disruptive}}}}
	root := checks.Finding{Check: "edit", Status: checks.Warning}
	root.Revise().Attach(UnfinishedEdit{ID: "a1"})
	candidates := Plan(run, diagnose.Problem{Root: root}).Candidates
	if last := candidates[len(candidates)-1]; last.Step.What != "look around" || last.Outcome != Rejected || last.Reason == "" {
		t.Errorf("got %q as %s because %q, want the check's remedy to be rejected", last.Step.What, last.Outcome, last.Reason)
	}
}
