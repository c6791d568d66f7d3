package text

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// paragraphs writes the rows of some groups of topics, with an empty line before each group.
func paragraphs(s *layout.Screen, rows answer.Rows, groups ...[]answer.Topic) {
	for _, topics := range groups {
		s.Gap()
		for _, topic := range topics {
			part.Row(s, topic.Label(), rows[topic]...)
		}
	}
}

// defaultHeight is the screen that output is fitted to where there is no terminal.
const defaultHeight = 24

// fitted leaves out optional lines, the least important first, while the answer is longer than the screen. It never cuts one.
// Further problems do not count, so that they displace no evidence.
func fitted(a answer.Answer, o Options) answer.Answer {
	others := a.Rows[answer.Also]
	delete(a.Rows, answer.Also)
	isTooLong := func() bool { return height(a, o) > cmp.Or(o.Height, defaultHeight) }
	leaveOut := func(priority report.Priority) {
		for topic := range a.Rows.All() {
			for i := len(a.Rows[topic]) - 1; i >= 0; i-- {
				if a.Rows[topic][i].Priority == priority && isTooLong() {
					a.Rows[topic] = slices.Delete(a.Rows[topic], i, i+1)
				}
			}
		}
	}
	leaveOut(report.Detail)
	leaveOut(report.Context)
	if len(others) > 0 {
		a.Rows[answer.Also] = others
	}
	return a
}

// height returns how many rows of the screen an answer fills. A long command takes several.
func height(a answer.Answer, o Options) (rows int) {
	s := o.screen()
	brief(s, a)
	for _, line := range s.Lines() {
		rows += 1 + max(0, term.Columns(line)-1)/cmp.Or(o.Width, layout.DefaultWidth)
	}
	return rows
}
