package part

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Steps adds a row for each of several independent steps.
func Steps(s *layout.Screen, steps []report.Remedy) {
	for _, step := range steps {
		topic := answer.Fix
		if step.Role == checks.Verify {
			topic = answer.Verify
		} else if step.Risk == checks.ReadOnly {
			topic = answer.Next
		}
		Row(s, topic.Label(), answer.OfStep(step))
	}
}

// Repair adds the steps of a problem, as doctor's report has them.
func Repair(s *layout.Screen, p report.Problem) {
	for topic, lines := range answer.Steps(p).All() {
		Row(s, topic.Label(), lines...)
	}
}

// Hint adds advice as a row.
func Hint(s *layout.Screen, label, text string) { Row(s, label, answer.OfHint(text)) }
