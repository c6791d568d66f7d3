package dialogue

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
)

func TestAnEditThatWillBeRevertedIsNotFixed(t *testing.T) {
	for _, tc := range []struct {
		reverts  string
		want     proof.Verdict
		headline string
	}{
		{"Flux reverts this edit within 10m", proof.Improved, "The problem is gone for now, but Flux reverts this edit within 10m"},
		{"", proof.Fixed, "FIXED"},
	} {
		repair := step("object a/1 --delete")
		repair.Reverts, repair.Parts = tc.reverts, &advice.Parts{Action: "delete it", Source: "make the change in path ./prod"}
		c := newCluster(t, fault{id: "aa", steps: []report.Remedy{repair}, cure: "object a/1 --delete"})
		s := c.session(t, false)
		s.expect(tc.want, false, "Plan", "path ./prod", tc.headline, "Source", "Make the change in path ./prod.")(s.Problem(t.Context(), c.planID()))

		c = newCluster(t, fault{id: "aa", steps: []report.Remedy{repair}, cure: "object a/1 --delete"})
		s = c.session(t, true, "y")
		s.expect(tc.want, false, tc.headline)(s.Guide(t.Context()))
	}
}

// underPause returns a finished plan whose edit depends on the pause of an Application.
func underPause(id, application string, minute int) *sequence.Record {
	lift := "ktriage fix object application.argoproj.io/" + application + " -n argocd --set spec.syncPolicy.automated={}"
	done := sequence.Step{State: sequence.Done, Remedy: report.Remedy{Lift: []string{lift}}}
	return &sequence.Record{ID: id, Created: time.Date(2027, 1, 1, 0, minute, 0, 0, time.UTC), Steps: []sequence.Step{done}}
}

func TestASyncThatBeganAfterTheDiagnosisIsNotFixed(t *testing.T) {
	for syncing, want := range map[string]proof.Verdict{"shop": proof.Improved, "bank": proof.Fixed} {
		latest := &report.Report{Findings: []report.Finding{{Evidence: []checks.Evidence{{Field: ownerchain.SyncingField, Value: syncing}}}}}
		if got := withReverts(proof.Result{Verdict: proof.Fixed}, underPause("a", "shop", 0), latest); got.Verdict != want {
			t.Errorf("%s is syncing: got %s, want %s", syncing, got.Verdict, want)
		}
	}
}

func TestAnUndoNamesTheLaterPlansUnderItsPause(t *testing.T) {
	first := underPause("first", "shop", 1)
	first.Steps[0].Fix.Action = &edit.Object{Changes: []edit.Change{{Op: edit.Set, Name: "metadata.labels[" + ownerchain.PauseLabel + "]"}}}
	undone := underPause("undone", "shop", 4)
	undone.Steps[0].State = sequence.Reversed
	all := []*sequence.Record{underPause("earlier", "shop", 0), first, underPause("later", "shop", 2), underPause("elsewhere", "bank", 3), undone}
	if got := plansUnderPausesOf(first, all); len(got) != 1 || got[0].ID != "later" {
		t.Errorf("got %+v", got)
	}
}
