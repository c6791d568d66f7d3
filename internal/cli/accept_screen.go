package cli

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// acceptanceList draws the problems with their IDs, and the acceptances.
func acceptanceList(s *layout.Screen, r *report.Report) string {
	conclusion := "No problem was found that could be accepted"
	if len(r.Problems) > 0 {
		conclusion = checks.Count(len(r.Problems), "problem") + " can be accepted"
	}
	part.Headline(s, r.Status, conclusion)
	s.Gap()
	for _, p := range r.Problems {
		s.Row(p.ID, part.State(p.Status)+"  "+layout.Sentence(p.Headline()))
	}
	s.Gap()
	for _, a := range r.Acceptances {
		s.Row(a.ID, layout.Sentence(a.Line()))
	}
	if len(r.Problems) > 0 {
		s.Gap()
		s.Text(layout.Plain, "To accept one, repeat this command with: ID --reason TEXT --expires 30d")
	}
	return s.String()
}

// acceptedText confirms an acceptance.
func acceptedText(s *layout.Screen, p report.Problem, a report.Acceptance) string {
	s.Headline(layout.Strong, "ACCEPTED", layout.Capitalize(p.Headline()))
	s.Gap()
	s.Row("Covers", layout.Sentence("this cause on "+a.Subject()+", with its symptoms, "+a.Ends()))
	s.Row("", "It is reported again while it is worse or affects more.")
	if p.Status == checks.Critical {
		s.Row("Warning", "The problem is critical. Reports are OK although it goes on, and a further fault with the same symptoms may not be reported.")
	}
	s.Row("Stored", "In "+a.From+". To take it back, use --remove "+a.ID+".")
	return s.String()
}
