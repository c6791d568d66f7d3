package advise

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/advice"
)

// withholdDangerous removes the dangerous steps with their further parts, unless the cause is confirmed and present.
// If it removes any, it also returns a clause that says so.
func (p planner) withholdDangerous(steps []advice.Step) (kept []advice.Step, clause string) {
	isConfirmed := p.problem.Confidence == diagnose.Confirmed
	isPresent := p.problem.Course().Phase != condition.PhaseRecurring && !p.problem.Root.Observation.Ended()
	if isConfirmed && isPresent {
		return steps, ""
	}
	dropping := false
	for _, s := range steps {
		deletesFoundObjects := !isConfirmed && s.Line.Effect == effect.DeleteObjects // the run itself found them
		isDangerous := s.Risk == checks.Dangerous && !deletesFoundObjects
		dropping = isDangerous || (dropping && s.Then)
		if !dropping {
			kept = append(kept, s)
		}
	}
	if len(kept) == len(steps) {
		return kept, ""
	}
	why := "until the cause is confirmed"
	if isConfirmed {
		why = "because the cause may not be present now"
	}
	return kept, fmt.Sprintf("dangerous steps are withheld %s (ktriage explain %s has them)", why, p.subject.Finding.Check)
}
