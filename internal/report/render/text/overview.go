package text

import (
	"slices"
	"strings"

	"github.com/fatih/color"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// The margins of the first problem's details. They are narrow, so that most commands take one row.
const (
	margin = "  "
	hang   = "    "
)

// overview writes the default report of a run with problems: what works, the first problem with its steps, the headlines
// of the others, what was not seen, and counts of the rest. A field is written whole or left to -v, and never cut.
func (t *text) overview(r *report.Report) {
	if t.title(r); !r.FromFiles() {
		t.kind(r.Cluster)
	}
	t.functions(r.KnownFunctions())
	t.instances(r)
	t.line("")
	t.firstProblem(r)
	t.gap = true
	for _, p := range r.Problems[1:] {
		t.headline(t.status(p.Status, 10), r, p)
	}
	t.unknown(r)
	t.skipped(r)
	if r.FromFiles() {
		t.coverage(r)
		if r.Input.Assumes != "" && !t.assumed {
			t.wrapped(indent, indent, report.Assumption)
		}
	}
	t.lookBack(r)
	t.lastHealthy(r)
	t.suppressed(r)
	t.counts(r)
}

// instances writes how many instances of each component respond, and its status unless that is ok.
func (t *text) instances(r *report.Report) {
	var words []string
	for _, s := range r.Components {
		detail := r.Responding(s)
		if detail == "" {
			continue
		}
		if _, counted := r.ReachedOf(s.Component); counted {
			detail = strings.Replace(detail, " responding", "", 1)
		}
		name := term.Clean(string(s.Component)) + " "
		if s.Status != checks.OK {
			name += t.status(s.Status, 0)
		}
		words = append(words, name+term.Clean(detail))
	}
	if len(words) > 0 {
		t.joined("", margin, words)
	}
}

// hanging wraps a headline that follows a label. Its further rows start below the label, to hold more.
func (t *text) hanging(s string) string {
	lines := term.Wrap(term.Clean(s), t.width-len(indent))
	if len(lines) == 1 {
		return lines[0]
	}
	return lines[0] + "\n" + term.Hang(margin, strings.Join(lines[1:], " "), t.width)
}

func (t *text) headline(label string, r *report.Report, p report.Problem) {
	t.line(label + t.hanging(r.Headline(p)))
}

func (t *text) firstProblem(r *report.Report) {
	p := r.Problems[0]
	t.line(t.status(p.Status, 10) + t.paint(color.Bold, t.hanging(r.Headline(p))))
	t.detail("> ", report.Reference(p.Summary, p.Evidence))
	for _, o := range p.Origins {
		t.detail("- ", o.String())
	}
	for _, e := range p.Decisive() {
		t.detail("- ", t.evidence(e))
	}
	t.otherTargets(p.Also)
	if all := listed(p); len(all) > 0 {
		worst := slices.MaxFunc(all, func(a, b report.Symptom) int { return a.Status.Severity() - b.Status.Severity() })
		t.detail("- ", "symptom: "+report.ShortName(worst.Target)+": "+worst.Summary)
	}
	t.state(margin+"- ", r.Course(p), p)
	assessment := p.Because
	if impact := p.Suffering(); impact != "" {
		assessment = strings.TrimPrefix(assessment+"; impact: "+impact, "; ")
	}
	t.detail("- ", assessment)
	t.rivals(margin+"- ", p)
	t.steps(margin, p)
	if t.assumed {
		t.wrapped(margin, hang, report.Assumption)
	}
	t.line(margin + t.paint(color.Faint, "check: "+term.Clean(p.Doc)))
}

// otherTargets names those that have the problem too, and those that only report it.
func (t *text) otherTargets(all []report.Also) {
	var affected, witnesses []string
	for _, a := range all {
		if a.Witness {
			witnesses = append(witnesses, report.ShortName(a.Target))
		} else {
			affected = append(affected, report.ShortName(a.Target))
		}
	}
	if len(affected) > 0 {
		t.detail("- ", "also on "+checks.List(slices.Compact(affected), 3))
	}
	if len(witnesses) > 0 {
		t.detail("- ", "seen by "+checks.List(slices.Compact(witnesses), 3))
	}
}

// detail writes a field of the first problem, unless it is empty.
func (t *text) detail(mark, s string) {
	if s != "" {
		t.wrapped(margin+mark, hang, term.Clean(s))
	}
}

// counts writes how much there is of what only -v lists.
func (t *text) counts(r *report.Report) {
	var symptoms, waiting, changes, expired int
	for _, p := range r.Problems {
		symptoms += len(listed(p))
	}
	for _, w := range r.Waiting {
		waiting += w.Pods
	}
	if r.LastHealthy != nil {
		changes = len(r.LastHealthy.Changes)
	}
	for _, s := range r.SuppressionLines() {
		if s.Expired {
			expired++
		}
	}
	var parts []string
	for _, x := range []struct {
		n    int
		noun string
	}{
		{len(r.Problems), "problem"}, {symptoms, "symptom"}, {waiting, "waiting pod"}, {changes, "change"}, {len(r.Ended), "ended problem"},
		{r.Totals.Unknown, "unknown"}, {r.Totals.Suppressed, "suppressed finding"}, {expired, "expired suppression"}, {len(r.Off), "disabled check"},
	} {
		if x.n > 0 {
			parts = append(parts, checks.Count(x.n, x.noun))
		}
	}
	s := strings.Join(parts, ", ")
	if r.Status == checks.Unknown {
		s += "; status unknown"
	}
	t.wrapped("", margin, s+" (see -v)")
}
