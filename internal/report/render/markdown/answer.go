package markdown

import (
	"bufio"
	"fmt"
	"io"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
)

// WriteAnswer writes what the default text report has, which fits a comment or a chat.
func WriteAnswer(w io.Writer, r *report.Report) error {
	a, b := answer.Of(r, answer.Brief), bufio.NewWriter(w)
	fmt.Fprintf(b, "# %s: %s\n", mark(a.Status), escape(a.Headline))
	for topic, lines := range a.Rows.All() {
		fmt.Fprintf(b, "\n**%s**\n\n", topic.Label())
		for _, line := range lines {
			item(b, line)
		}
	}
	fmt.Fprintf(b, "\n%s\n", paragraph(a.Context))
	if len(a.Components) > 0 {
		b.WriteString("\n| Component | Instances | State | |\n|---|---|---|---|\n")
	}
	for _, c := range a.Components {
		fmt.Fprintf(b, "| %s | %s | %s %s | %s |\n", escape(c.Name), escape(c.Instances), signs[c.Status], escape(c.State), escape(c.Figures))
	}
	fmt.Fprintf(b, "\nMore: %s\n", escape(a.More))
	return b.Flush()
}

// item writes a line as a list item, with its command as a block below it.
func item(b *bufio.Writer, line answer.Line) {
	marker, text := "- ", line.Prose()
	if line.Number > 0 {
		marker = fmt.Sprintf("%d. ", line.Number)
	}
	if line.Share > 0 { // a part of the total on the line before
		marker = "  " + marker
	}
	if line.Status != nil {
		marker += mark(*line.Status) + " "
	}
	if text != "" {
		b.WriteString(marker + paragraph(text) + "\n")
	}
	if line.YAML != "" {
		fence(b, "yaml", line.YAML)
	}
	if line.Command != "" {
		fence(b, "sh", line.Command)
	}
}
