package text

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// upgrade writes the report on an upgrade. Every blocker must be fixed, so none is folded away.
func (t *text) upgrade(r *report.Report) error {
	entry := func(label string, s checks.Status, text string) {
		t.wrapped(t.painted(label, s, len(indent)), indent, term.Clean(text))
	}
	t.wrapped("", "  ", term.Clean(strings.TrimSpace(strings.TrimSpace(r.Cluster.Name+" "+r.Cluster.Version)+" from "+r.Source)))
	for _, hop := range r.Upgrade.Hops {
		t.line("")
		t.line(term.Clean("to " + hop.To + ": " + string(hop.Result)))
		for _, i := range hop.Problems {
			if i < 0 || i >= len(r.Problems) { // a saved report may have been edited
				continue
			}
			p, label := r.Problems[i], "WARNING"
			if p.Status == checks.Critical {
				label = "BLOCKER"
			}
			entry(label, p.Status, p.Summary)
			t.steps(indent, p)
		}
	}
	t.line("")
	for _, l := range r.Lacks() {
		for _, f := range l.Findings {
			entry("UNKNOWN", f.Status, f.Summary)
		}
		t.wrapped(indent, indent, term.Clean("to know: "+l.Remedy))
	}
	for _, s := range r.SkippedInput() {
		entry("SKIPPED", checks.Unknown, s.String())
	}
	said := map[string]bool{}
	for _, f := range r.Findings {
		if f.Status == checks.OutOfScope && !said[f.Summary] {
			said[f.Summary] = true
			entry("N/A", f.Status, f.Summary)
		}
	}
	t.suppressed(r)
	if t.o.Verbose {
		t.all(r)
	}
	if t.assumed {
		entry("note", checks.OutOfScope, report.Assumption)
	}
	result, rest, _ := strings.Cut(term.Clean(r.UpgradeLine()), " ")
	if r.Totals.Unknown+r.Totals.OutOfScope > 0 || t.o.Verbose {
		t.line("")
	}
	entry(strings.ToUpper(result), r.Status, rest)
	return t.w.Flush()
}
