package planview

import (
	"fmt"
	"io"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render/text"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/remediate"
)

// WriteRecipes lists the steps of a report's problems, then all recipes.
func WriteRecipes(w io.Writer, rep *report.Report) {
	fmt.Fprintf(w, "status %s: %s\n", rep.Status, checks.Count(len(rep.Problems), "problem"))
	for _, p := range rep.Problems {
		fmt.Fprintf(w, "\n%s %s\n", strings.ToUpper(p.Status.String()), term.Clean(p.Headline()))
		if p.Because != "" {
			fmt.Fprintf(w, "  - %s\n", term.Clean(p.Because))
		}
		fmt.Fprint(w, text.Steps(p))
	}
	fmt.Fprintln(w, "\nall recipes:")
	for _, r := range remediate.Recipes {
		fmt.Fprintf(w, "  %-20s %s\n", r.ID, r.Title)
	}
}
