package text

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// components writes a status line per control-plane component. The others share
// one, so that the first problem stays on the first screen.
func (t *text) components(r *report.Report) {
	for _, s := range r.Components {
		detail := r.Responding(s)
		i := slices.IndexFunc(r.Ended, func(p report.Problem) bool { return p.Component == s.Component })
		if i >= 0 && !r.FromFiles() && !s.Status.Bad() {
			detail = strings.TrimPrefix(detail+" · a problem "+r.Ago(r.Ended[i]), " · ")
		}
		t.statusLine(s, detail)
	}
	if s, troubled := r.Others(); s.Status != checks.OutOfScope {
		var names []string
		for _, c := range troubled {
			names = append(names, string(c))
		}
		t.statusLine(s, checks.List(names, 2))
	}
}

func (t *text) statusLine(s report.ComponentStatus, detail string) {
	const nameWidth = 14
	if detail != "" {
		detail = term.Clean(detail) + " · "
	}
	head := term.Pad("  "+term.Clean(string(s.Component)), nameWidth) + t.status(s.Status, 10)
	t.wrapped(head, term.Pad("", term.Columns(head)), detail+s.Totals.Counts())
}

// verdict writes the totals and the overall status.
func (t *text) verdict(r *report.Report) {
	if t.o.Verbose {
		var per []string
		for _, g := range r.ByComponent() {
			per = append(per, term.Clean(string(g.Component))+" "+g.Totals.Counts())
		}
		t.wrapped("checks:   ", indent, strings.Join(per, " · "))
	}
	n, status := r.Totals, t.status(r.Status, 10)
	switch {
	case len(r.Problems) > 0:
		t.totals(r)
	case r.Input != nil && r.Input.Incomplete:
		t.wrapped(status, indent, "no problem found, but the input was not read to its end")
	case n.OK+n.Info == 0:
		t.wrapped(status, indent, "nothing was checked"+butSuppressed(n))
	case r.FromFiles() && (r.HasPast() || len(r.Ended) > 0):
		t.wrapped(status, indent, "no current problem in this input, only earlier ones"+andSuppressed(n)+caveat(r))
	case len(r.Ended) > 0:
		t.lastProblem(r)
	case r.FromFiles() && n.Unknown > 0:
		t.wrapped(status, indent, "no known problem in this input"+andSuppressed(n)+caveat(r))
	case n.Unknown > 0:
		t.wrapped(status, indent, fmt.Sprintf("no problem found, but %s unknown%s", checks.Count(n.Unknown, "finding"), andSuppressed(n)+unproven(r)))
	default:
		t.wrapped(status, indent, fmt.Sprintf("no problem found: %s ok%s", checks.Count(n.OK, "finding"), andSuppressed(n)+unproven(r)))
	}
}

func unproven(r *report.Report) string {
	if s := r.Unproven(); s != "" {
		return "; " + term.Clean(s)
	}
	return ""
}

// lastProblem is the verdict on a cluster whose problems are over.
func (t *text) lastProblem(r *report.Report) {
	p, s := r.Ended[0], "no problem now"
	if n := r.Totals.Unknown; n > 0 {
		s += ", but " + checks.Count(n, "finding") + " unknown"
	}
	s += andSuppressed(r.Totals) + unproven(r) + "; a problem ended " + r.Ago(p)
	if t.brief && !t.o.Full && stale(r, p) {
		s += "; " + p.Headline() + " (--full shows details)"
	}
	t.wrapped(t.status(r.Status, 10), indent, term.Clean(s))
}

func (t *text) totals(r *report.Report) {
	n := r.Totals
	totals := fmt.Sprintf("%s; findings: %d critical, %d warning, %d unknown, %d ok", checks.Count(len(r.Problems), "problem"), n.Critical, n.Warning, n.Unknown, n.OK)
	if totals += andSuppressed(n); r.Status == checks.Unknown {
		totals += "; overall status unknown, as not all checks could run"
	}
	t.wrapped("", "  ", totals)
}

// Steps returns the steps of a problem as the default report writes them.
func Steps(p report.Problem) string {
	var b strings.Builder
	t := newText(&b, Options{})
	t.steps(margin, p)
	t.assumption()
	t.w.Flush()
	return b.String()
}
