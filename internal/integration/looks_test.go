package integration

import (
	"bytes"
	"io"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/fix/storedplan"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// lookAt replays a capture with some checks, and gives it the plans of a live run.
func lookAt(t *testing.T, capture string, some []*checks.Check) *report.Report {
	t.Helper()
	env := &run.Env{Console: console.Console{Stderr: io.Discard, Now: time.Now, Getenv: func(string) string { return "" }}}
	out, err := env.Doctor(t.Context(), run.DoctorOptions{
		Source: run.Options{From: []string{captureFile(capture)}, Window: 10 * time.Second, Timeout: 5 * time.Minute, QPS: 1, MaxInFlight: 1},
		Checks: some, Passes: func(run.Outcome) bool { return true },
	})
	if err != nil {
		t.Fatal(err)
	}
	out.Report.AddPlans(report.Site{})
	return out.Report
}

// capturesWithPlans returns one for each kind of problem or, with -sample 0, all of them.
func capturesWithPlans(t *testing.T) (names []string) {
	kinds := map[string]bool{}
	for _, name := range everyCapture(t) {
		steps, _ := os.ReadFile(goldenStepsDir + name + ".txt") // TestGolden reports a missing file
		if kind := kindOf(name); bytes.Contains(steps, []byte("plan of steps")) && (!kinds[kind] || *propertySample == 0) {
			names, kinds[kind] = append(names, name), true
		}
	}
	return names
}

// TestLooksOfARepair replays unrepaired faults with the few checks that ktriage fix repeats.
func TestLooksOfARepair(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	all := suite.All()
	var looked, confirmed atomic.Int32
	t.Cleanup(func() { // any other plan costs a diagnosis
		if t.Logf("the first look confirms %d of %d plans", confirmed.Load(), looked.Load()); 5*confirmed.Load() < 4*looked.Load() {
			t.Error("want four fifths")
		}
	})
	for _, capture := range capturesWithPlans(t) {
		t.Run(capture, func(t *testing.T) {
			t.Parallel()
			whole := lookAt(t, capture, all)
			if len(whole.Problems) == 0 || len(whole.Problems[0].Plans) == 0 {
				return
			}
			p := whole.Problems[0]
			x := proof.Of(whole, p)
			testStoredReport(t, whole)

			if few := x.Checks(all); len(few) < len(all) {
				rep := lookAt(t, capture, few)
				if got := x.Judge(proof.Observation{Report: rep, Repaired: rep.StartedAt.Add(-time.Hour)}); got.Verdict == proof.Fixed {
					t.Errorf("the proof's checks say FIXED without a repair: %q", got.Evidence)
				}
			}
			if before := x.ChecksBefore(all, p); len(before) < len(all) {
				looked.Add(1)
				hasPlan := func(now report.Problem) bool { return len(now.Plans) > 0 && now.Plans[0].HasStepsOf(p.Plans[0].ID) }
				if slices.ContainsFunc(lookAt(t, capture, before).Problems, hasPlan) {
					confirmed.Add(1)
				} else {
					t.Logf("the checks of %s do not lead to its plan", p.Check)
				}
			}
		})
	}
}

// testStoredReport wants the same proof and the same steps from a report after it has been stored.
func testStoredReport(t *testing.T, rep *report.Report) {
	store := storedplan.Store{StateDir: t.TempDir(), Version: rep.Tool.Version}
	if err := store.Save(sequence.Cluster{}, storedplan.Diagnosis{Report: rep}); err != nil {
		t.Fatal(err)
	}
	stored, isUsable := store.Load(sequence.Cluster{}, rep.StartedAt.Add(time.Minute))
	if !isUsable {
		t.Fatal("the stored report cannot be used")
	}
	journal := func(rep *report.Report) string {
		var records []sequence.Record
		for _, p := range rep.Problems {
			for _, repair := range p.Repairs() {
				records = append(records, sequence.Record{Problem: proof.OfRepair(rep, p, repair), Steps: sequence.StepsOf(repair, rep.Cluster.ID)})
			}
		}
		text, err := render.ToJSON(records)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	if diff := cmp.Diff(journal(rep), journal(stored.Report)); diff != "" {
		t.Errorf("the journals of its plans differ (-live +stored):\n%s", diff)
	}
}
