package integration

import (
	"testing"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
)

func TestNoProofPassesOnAnUnchangedCluster(t *testing.T) {
	t.Parallel()
	for _, name := range everyCapture(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var rep report.Report
			judgeRecording(t, captureFile(name), &rep)
			for _, p := range rep.Problems {
				got := proof.Of(&rep, p).Judge(proof.Observation{Report: &rep})
				if !p.Dormant && (got.Verdict == proof.Fixed || got.Verdict == proof.Improved) {
					t.Errorf("%s on %s (%s) is %s: %q", p.Check, p.Target, rep.StatusOf(p.Check, p.Target), got.Verdict, got.Evidence)
				}
			}
		})
	}
}
