package advise

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestWithheldStepsAreOnThePageThatTheReportNames(t *testing.T) {
	for cause, page := range map[condition.Kind]string{
		condition.Defragmenting: "the-effect", // it is not expected back, so the steps are those of its remaining effect
		condition.WALFsyncSlow:  "the-cause",
	} {
		problem := diagnose.Problem{
			Condition: cause,
			Root:      checks.Finding{Check: "the-cause", Status: checks.Info},
			Symptoms:  []diagnose.Symptom{{Finding: checks.Finding{Check: "the-effect", Status: checks.Warning}}},
		}
		problem.Root.Observation.Course.Phase = condition.PhaseEnded
		dangerous := alone(advice.Step{Role: checks.Repair, Risk: checks.Dangerous})
		got := newCase(emptyRun(t), problem).weigh(dangerous, situation.Refusals{}).withheld[0]
		if want := "(ktriage explain " + page + " has them)"; !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %q, want it to end with %q", cause, got, want)
		}
	}
}
