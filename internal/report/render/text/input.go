package text

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fatih/color"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// How much is listed without -v.
const (
	maxSkipped      = 3
	maxUnclassified = 3
)

// fileHeader is the header of a run on files, which reach no component.
func (t *text) fileHeader(r *report.Report) {
	c := r.Cluster
	parts := []string{r.Source, "", strings.TrimSpace(strings.TrimPrefix(c.Distribution, "unknown") + " " + c.Version), r.Input.Period()}
	if r.Source == "-" {
		parts[0] = "standard input"
	}
	if n := len(r.Input.Read); n > 1 {
		parts[1] = checks.Count(n, "file")
	}
	if c.Nodes > 0 {
		parts = append(parts, checks.Count(c.Nodes, "node"))
	}
	if r.WindowSeconds > 0 {
		parts = append(parts, fmt.Sprintf("%.0fs window", r.WindowSeconds))
	}
	if !t.isOverview {
		parts = append(parts, fmt.Sprintf("took %.1fs", r.DurationSeconds))
	}
	t.wrapped("", "  ", term.Clean(strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " · ")))
	if caveat := r.Caveat(); caveat != "" {
		t.wrapped("UNKNOWN   ", "          ", term.Clean(caveat))
	}
}

// skipped writes what was not read: without -v, the first few files and the number of the others.
func (t *text) skipped(r *report.Report) {
	all, most := r.SkippedInput(), maxSkipped
	if len(all) > most {
		most = 1
	}
	for i, s := range all {
		switch {
		case t.o.Verbose:
			t.wrapped(label("skipped", i), indent+"  ", term.Clean(s.String()))
		case i < most:
			if len(all) > most {
				s.Reason += fmt.Sprintf("; and %d more (-v lists them)", len(all)-most)
			}
			t.wrapped(label("skipped", i), indent+"  ", term.Clean(s.String()))
		}
	}
	if t.isOverview && r.Input != nil && r.Input.Incomplete {
		t.wrapped(label("skipped", len(all)), indent, "the input was not read to its end")
	}
}

// coverage writes what the files left unchecked, and the commands that would collect more.
func (t *text) coverage(r *report.Report) {
	line, commands := r.Coverage(), t.collectCommands(r)
	if len(commands) > 0 {
		line += "; these would add most:"
	}
	t.wrapped(label("coverage", 0), indent, line)
	for _, command := range commands {
		t.command(command)
	}
}

// collectCommands returns the commands that would collect more. A crowded screen has the best, unless the cause is confirmed.
func (t *text) collectCommands(r *report.Report) []string {
	switch all := r.Input.Collect; {
	case !t.isCrowded:
		return all
	case r.Problems[0].Confidence == diagnose.Confirmed:
		return nil
	default:
		return all[:min(1, len(all))]
	}
}

func (t *text) command(s string) { t.line(indent + "$ " + t.paint(color.FgCyan, term.Clean(s))) }

// label pads the name of a section for its first line, and is blank for the others.
func label(name string, line int) string {
	if line > 0 {
		return indent
	}
	return fmt.Sprintf("%-*s", len(indent), name)
}

// harmless quotes the errors that are no problem, if nothing else was found in an excerpt.
func (t *text) harmless(r *report.Report) {
	if !r.FromFiles() || !r.Input.Excerpt || len(r.Problems) > 0 {
		return
	}
	shown := 0
	for _, f := range r.Findings {
		quotes := f.Check == interpret.UnclassifiedCheck || !r.HasPast() && len(r.Ended) == 0
		if f.HasEnded() && len(r.Ended) > 0 { // it is listed there
			continue
		}
		if f.Status == checks.Info && quotes && slices.ContainsFunc(f.Evidence, report.IsLogLine) && shown < maxUnclassified {
			if shown++; shown == 1 {
				t.line("")
			}
			t.entry(t.status(f.Status, 10), f.Headline(), f.Rows())
		}
	}
}

// unclassified counts the errors that no check knows, and quotes the most frequent. Without
// -v it does so only for files that show no problem, as the cause may then be among them.
func (t *text) unclassified(r *report.Report) {
	if !t.o.Verbose && !r.FromFiles() {
		return
	}
	all, _ := r.Unclassified()
	for i, u := range all {
		if i == maxUnclassified && !t.o.Verbose {
			t.line(fmt.Sprintf("%sand in %s (-v lists them)", indent, checks.Count(len(all)-i, "more log")))
			break
		}
		if i == 0 || t.o.Verbose {
			t.line("")
		}
		t.wrapped(t.status(checks.Info, 10), indent,
			fmt.Sprintf("%s: %s with an unclassified error:", term.Clean(r.TargetName(u.Target)), checks.Count(u.Lines, "line")))
		for j, sample := range u.Frequent {
			if t.o.Verbose || j == 0 || (j < maxUnclassified && len(all) == 1) {
				t.wrapped(indent+"- ", indent+"  ", term.Clean(sample))
			}
		}
	}
}

// caveat says what a verdict of no problem does not cover.
func caveat(r *report.Report) (s string) {
	if _, lines := r.Unclassified(); lines > 0 {
		s += "; not understood: " + checks.Count(lines, "error line")
	}
	if n := len(r.SkippedInput()); n > 0 {
		s += "; skipped: " + checks.Count(n, "part") + " of the input"
	}
	return s
}
