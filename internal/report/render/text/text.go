package text

import (
	"fmt"
	"io"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/report/view/vitalsview"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Write writes the report, with its answer on the first line. Colour is never the only carrier of meaning.
func Write(w io.Writer, r *report.Report, o Options) error {
	s, a := o.screen(), answer.Of(r, o.depth())
	if r.Upgrade != nil {
		showUpgrade(s, r, o.Verbose || o.Full)
		paragraphs(s, a.Rows, []answer.Topic{answer.Ignored})
		if s.Gap(); o.Verbose {
			findings(s, r)
		}
		return s.Print(w)
	}
	if o.depth() == answer.Brief {
		brief(s, fitted(a, o))
	} else {
		full(s, r, a, o.depth())
	}
	if o.Advice {
		advice(s, r)
	}
	if r.Changes != nil {
		_, err := io.WriteString(w, s.String()+"\n"+Changes(r.Changes, o))
		return err
	}
	return s.Print(w)
}

func brief(s *layout.Screen, a answer.Answer) {
	headline(s, a.Statement)
	paragraphs(s, a.Rows, answer.Paragraphs...)
	components(s, a)
	s.Text(layout.Faint, "More: "+a.More)
}

// full has every problem with its symptoms, before the rows that are about the whole run.
func full(s *layout.Screen, r *report.Report, a answer.Answer, depth answer.Depth) {
	last := len(answer.Paragraphs) - 1
	headline(s, a.Statement)
	paragraphs(s, a.Rows, answer.Paragraphs[:last]...)
	for i, p := range r.Problems {
		if i > 0 {
			statement(s, answer.OfProblem(r, p, depth))
		}
		symptoms(s, p)
	}
	for _, p := range r.Ended {
		s.Gap()
		s.Headline(layout.Faint, "ENDED", layout.Capitalize(p.Root().Headline()))
		paragraphs(s, answer.OfProblem(new(report.Report), p, depth).Rows, answer.Paragraphs[0])
		symptoms(s, p)
	}
	paragraphs(s, a.Rows, answer.Paragraphs[last])
	components(s, a)
	functions(s, r.KnownFunctions(), depth)
	s.Gap()
	vitalsview.Tables(s, r.Vitals)
	if s.Gap(); depth == answer.Verbose {
		otherRevisions(s, r)
		findings(s, r)
	} else {
		s.Text(layout.Faint, "More: "+a.More)
	}
}

func headline(s *layout.Screen, x answer.Statement) {
	s.Gap()
	part.Headline(s, x.Status, x.Headline)
}

func statement(s *layout.Screen, x answer.Statement) {
	headline(s, x)
	paragraphs(s, x.Rows, answer.Paragraphs...)
}

func components(s *layout.Screen, a answer.Answer) {
	s.Gap()
	s.Text(layout.Strong, a.Context)
	table := layout.Table{Prose: true}
	for _, c := range a.Components {
		row := []layout.Cell{{Text: c.Name}, {Text: c.Instances}, {Text: c.State, Tone: part.Tone(c.Status)}}
		if c.Figures != "" && c.State != answer.StateOK { // a long state would push all rows' figures to the right
			table.Rows, row = append(table.Rows, row), make([]layout.Cell, len(row))
		}
		if c.Figures != "" {
			row = append(row, layout.Cell{Text: c.Figures})
		}
		table.Rows = append(table.Rows, row)
	}
	s.Table(table)
}

func advice(s *layout.Screen, r *report.Report) {
	for _, f := range r.Findings {
		if f.Status == checks.Info {
			line := answer.OfFinding(f)
			line.Command = "ktriage explain " + string(f.Check)
			s.Gap()
			part.Row(s, "Advice", line)
		}
	}
}

// otherRevisions says why findings that belong to no problem were ended, demoted or left out.
func otherRevisions(s *layout.Screen, r *report.Report) {
	if len(r.Revisions) == 0 {
		return
	}
	s.Text(layout.Strong, "Results that the diagnosis revised")
	for _, x := range r.Revisions {
		s.Hang("  ", layout.Plain, x.Sentence())
	}
	s.Gap()
}

// findings lists the result of every check, and counts them.
func findings(s *layout.Screen, r *report.Report) {
	for _, f := range r.Findings {
		s.Hang(term.Pad(s.Paint(part.Tone(f.Status), part.State(f.Status)), len("SUPPRESSED ")), layout.Plain, fmt.Sprintf("%s %s: %s", f.Check, f.Target, f.Summary))
	}
	totals := layout.Table{Title: "Results: " + r.Totals.Counts()}
	for _, group := range r.ByComponent() {
		totals.Add(string(group.Component), group.Totals.Counts())
	}
	s.Gap()
	s.Table(totals)
}

// Problem writes one problem in full, without the rest of its report.
func Problem(p report.Problem, o Options) string {
	s := o.screen()
	statement(s, answer.OfProblem(new(report.Report), p, max(o.depth(), answer.Full)))
	symptoms(s, p)
	return s.String()
}

// Vitals writes only the vitals of a report.
func Vitals(r *report.Report, o Options) string {
	s := o.screen()
	vitalsview.Draw(s, r)
	return s.String()
}
