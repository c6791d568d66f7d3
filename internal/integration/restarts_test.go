package integration

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

func TestAPastRestartIsASymptomOfItsLostElection(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, recordingsDir+"chronic/policy-denies-pods.tar.gz", &r)
	for _, restart := range []checks.ID{"static-pod-crashloop", "kcm-restarts"} {
		isRestart := func(s report.Symptom) bool { return s.Check == restart }
		if !slices.ContainsFunc(r.Ended, func(p report.Problem) bool { return p.Check != restart && slices.ContainsFunc(p.Symptoms, isRestart) }) {
			t.Errorf("%s is no symptom of an ended problem", restart)
		}
	}
}
