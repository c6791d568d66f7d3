package postmortem

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/lab/trial"
)

// Markdown is the page of the results. It gives the causes away.
func Markdown(store *trial.Store[Result], build trial.Build, incidents []Incident) string {
	var rows, stories strings.Builder
	var tried, reproduced, graded, first, topThree, wrong, compared int
	count := func(n *int, hit bool) {
		if hit {
			*n++
		}
	}
	for _, in := range incidents {
		t, ok := store.Get(in.Identity(), build.ID)
		if !ok {
			continue
		}
		tried++
		count(&reproduced, t.NotReproduced == "")
		said := ""
		if a := t.Answer; a != nil {
			g := in.Grade(*a)
			graded++
			count(&first, g.First)
			count(&topThree, g.TopThree)
			count(&wrong, g.WrongConfirmed)
			count(&compared, a.Compared)
			said = a.Headline()
		}
		fmt.Fprintf(&rows, "| [%s](%s) | %s | %s | %s |\n", in.ID(), in.Source, trial.Escape(in.Cause), outcome(in, t), trial.Escape(said))
		fmt.Fprintf(&stories, "\n**%s.** %s\n", in.ID(), in.Story)
	}
	var s strings.Builder
	s.WriteString("# Public incidents on a kubeadm cluster\n\n")
	fmt.Fprintf(&s, "Of %d incidents, %d were tried and %d reproduced. The causes are model-labelled.\n", len(incidents), tried, reproduced)
	if graded > 0 {
		fmt.Fprintf(&s, "Binary %s had its record of a healthy run in %d trials.\n\n", build.ID, compared)
		s.WriteString("| graded | named first | in top three | wrong \"confirmed\" |\n|---|---|---|---|\n")
		fmt.Fprintf(&s, "| %d | %d | %d | %d |\n", graded, first, topThree, wrong)
	}
	fmt.Fprintf(&s, "\n| incident | cause | outcome | first problem |\n|---|---|---|---|\n%s\n## Incidents\n%s", &rows, &stories)
	return s.String()
}

// outcome sums up a trial without giving its cause away.
func outcome(in Incident, t Result) string {
	text := "reproduced"
	if t.NotReproduced != "" {
		text = "not reproduced"
	} else if t.Answer != nil {
		g := in.Grade(*t.Answer)
		switch {
		case g.First:
			text = "named first"
		case g.TopThree:
			text = "in top three"
		default:
			text = "missed"
		}
		if g.WrongConfirmed {
			text += `, wrong "confirmed"`
		}
	}
	if t.NotUndone != "" {
		text += ", not undone"
	}
	return text
}
