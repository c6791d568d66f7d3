package part

import (
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Repair adds the steps of a problem, as doctor's report has them.
func Repair(s *layout.Screen, p report.Problem) {
	for topic, lines := range answer.Steps(p).All() {
		Row(s, topic.Label(), lines...)
	}
}

// Hint adds advice as a row.
func Hint(s *layout.Screen, label, text string) { Row(s, label, answer.OfHint(text)) }
