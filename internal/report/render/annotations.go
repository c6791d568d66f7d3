package render

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// writeAnnotations writes the commands by which a step of GitHub Actions annotates its run:
// one for each problem, with its symptoms in the message, and one for each gap.
func writeAnnotations(w io.Writer, r *report.Report) error {
	out := bufio.NewWriter(w)
	for _, p := range r.Problems {
		level := "warning"
		if p.Status == checks.Critical {
			level = "error"
		}
		lines := []string{p.Statement()}
		for _, o := range p.Origins {
			lines = append(lines, o.String())
		}
		if n := len(p.Also); n > 0 {
			lines = append(lines, fmt.Sprintf("the same on %d more", n))
		}
		bad := 0
		for _, s := range p.Symptoms {
			if s.Status.Bad() {
				bad++
			}
		}
		if bad > 0 {
			lines = append(lines, fmt.Sprintf("explains %s", checks.Count(bad, "symptom")))
		}
		for _, x := range p.Steps() {
			line := "next: " + x.Title
			if x.Command != "" {
				line += ": " + x.Command
			}
			lines = append(lines, line)
			if x.Parts != nil && x.Parts.SourceYAML != "" {
				lines = append(lines, strings.Split(x.Parts.SourceYAML, "\n")...)
			}
			break
		}
		lines = append(lines, "rule: "+p.Doc)
		annotate(out, level, string(p.Check), lines)
	}
	for _, l := range r.Lacks() {
		lines := []string{fmt.Sprintf("%s not checked: %s: %s", checks.Count(len(l.Findings), "finding"), l.Reason, l.Detail)}
		if l.Remedy != "" {
			lines = append(lines, "to know: "+l.Remedy)
		}
		annotate(out, "notice", "unknown", lines)
	}
	for _, line := range r.SuppressionLines() {
		annotate(out, "notice", "suppressed", []string{line.Text})
	}
	var skipped []string
	for _, s := range r.SkippedInput() {
		skipped = append(skipped, s.String())
	}
	if len(skipped) > 0 {
		annotate(out, "notice", "skipped input", skipped)
	}
	if r.Upgrade != nil {
		annotate(out, "notice", "upgrade", []string{r.UpgradeLine()})
	}
	n := r.Totals
	annotate(out, "notice", "ktriage", []string{fmt.Sprintf("%s: %s; %d critical, %d warning, %d unknown, %d ok", r.Status, checks.Count(len(r.Problems), "problem"), n.Critical, n.Warning, n.Unknown, n.OK)})
	return out.Flush()
}

// annotate writes one command. A line break, or a colon in a property, would end
// what is data and begin what is obeyed.
func annotate(w io.Writer, level, title string, lines []string) {
	for i := range lines {
		lines[i] = term.Clean(lines[i])
	}
	fmt.Fprintf(w, "::%s title=%s::%s\n", level, property.Replace(term.Clean(title)), data.Replace(strings.Join(lines, "\n")))
}

var (
	data     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	property = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)
