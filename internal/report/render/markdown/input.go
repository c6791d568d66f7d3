package markdown

import (
	"bufio"
	"fmt"

	"github.com/ktriage/ktriage/internal/report"
)

func ended(b *bufio.Writer, r *report.Report) {
	if len(r.Ended) > 0 {
		b.WriteString("\n## Ended\n\n")
	}
	for _, p := range r.Ended {
		fmt.Fprintf(b, "- %s\n", paragraph(p.Headline()))
		rows(b, p, "  ")
	}
}

func rows(b *bufio.Writer, p report.Problem, indent string) {
	for _, row := range p.Rows() {
		fmt.Fprintf(b, "%s- %s: %s\n", indent, row.Title(), escape(row.Text))
	}
}

func timeline(b *bufio.Writer, r *report.Report) {
	if !r.HasPast() {
		return
	}
	b.WriteString("\n## Timeline\n\n| when (UTC) | component | what | lines | ended |\n|---|---|---|---|---|\n")
	for _, e := range r.Timeline {
		fmt.Fprintf(b, "| %s | %s | %s | %d | %t |\n", e.When(), escape(string(e.Component)), escape(e.Summary), e.Lines, e.Ended)
	}
}

func skipped(b *bufio.Writer, r *report.Report) {
	for i, s := range r.SkippedInput() {
		if i == 0 {
			b.WriteString("\n## Skipped input\n\n")
		}
		fmt.Fprintf(b, "- %s\n", paragraph(s.String()))
	}
}
