package planview

import (
	"fmt"
	"io"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate"
)

// WriteRecipes lists the steps of a report's problems, then all recipes.
func WriteRecipes(w io.Writer, rep *report.Report) {
	var s layout.Screen
	headline := part.NothingToFix(rep.Status)
	if len(rep.Problems) > 0 {
		headline = checks.Count(len(rep.Problems), "problem") + " to fix"
	}
	part.Headline(&s, rep.Status, headline)
	for _, p := range rep.Problems {
		part.Entry(&s, part.Tone(p.Status), part.State(p.Status), p.Headline())
		s.Row("", answer.Confidence(p))
		part.Repair(&s, p)
	}
	recipes := layout.Table{Title: "All recipes (ktriage plan RECIPE shows the steps of one)", Prose: true}
	for _, r := range remediate.Recipes {
		recipes.Add(string(r.ID), r.Title)
	}
	s.Gap()
	s.Table(recipes)
	fmt.Fprint(w, s.String())
}
