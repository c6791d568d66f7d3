package text

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fatih/color"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render/term"
)

// The margins of the first problem's details. They are narrow, so that most commands take one row.
const (
	margin = "  "
	hang   = "    "
)

// screen writes a report with problems for one screen: what works, the first problem with its steps, the headlines of
// the others, what was not seen, and counts of the rest. Steps and problems are never left out to make it fit.
func (t *text) screen(r *report.Report) {
	l := &layout{text: t}
	l.always(func() { t.title(r) })
	if !r.FromFiles() {
		l.ifRoom(background, func() { t.kind(r.Cluster) })
	}
	l.always(func() { t.functions(r.KnownFunctions()) })
	l.either(background, func() { t.instances(r, false) }, func() { t.instances(r, true) })
	l.blank()
	l.firstProblem(r)
	l.blocks = append(l.blocks, block{long: "\n", rank: deciding})
	for _, p := range r.Problems[1:] {
		l.always(func() { t.headline(t.status(p.Status, 10), r, p) })
		l.lent += term.Rows(l.blocks[len(l.blocks)-1].short, t.width)
	}
	l.unseen(r)
	l.always(func() { t.lookBack(r) })
	l.ifRoom(qualifying, func() { t.lastHealthy(r) })
	l.ifRoom(qualifying, func() { t.suppressed(r) })
	l.always(func() { t.counts(r) })
	l.flush()
}

// instances writes how many instances of each component respond.
func (t *text) instances(r *report.Report, withStatus bool) {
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
		if withStatus && s.Status != checks.OK {
			name += t.status(s.Status, 0)
		}
		words = append(words, name+term.Clean(detail))
	}
	if len(words) > 0 {
		t.joined("", margin, words)
	}
}

// divide returns a problem's headline for two rows.
func (t *text) divide(r *report.Report, p report.Problem) report.Headline {
	return r.Headline(p, func(s string) bool {
		return term.Rows(indent+t.hanging(s), max(narrowest, t.width)) <= 2
	})
}

// narrowest is the width below which a headline takes more rows, rather than say nothing.
const narrowest = 60

// hanging wraps a headline that follows a label. Its second row starts below the label, to hold more.
func (t *text) hanging(s string) string {
	width := max(narrowest, t.width)
	lines := term.Wrap(term.Clean(s), width-len(indent))
	if len(lines) == 1 {
		return lines[0]
	}
	return lines[0] + "\n" + term.Hang(margin, strings.Join(lines[1:], " "), width)
}

// headline writes a problem in at most two rows.
func (t *text) headline(label string, r *report.Report, p report.Problem) {
	h := t.divide(r, p)
	s := t.hanging(h.String())
	if t.line(label + s); h.Quote != "" && !strings.Contains(s, "\n") {
		t.abridged(1, margin, margin, term.Clean(h.Quote))
	}
}

func (l *layout) firstProblem(r *report.Report) {
	p := r.Problems[0]
	h := l.divide(r, p)
	l.always(func() { l.line(l.status(p.Status, 10) + l.paint(color.Bold, l.hanging(h.String()))) })
	l.detail(deciding, 3, "- ", h.Rest)
	l.detail(deciding, 2, "> ", h.Quote)
	l.detail(deciding, 0, "> ", report.Reference(p.Summary, p.Evidence))
	for i, o := range p.Origins {
		l.detail(deciding, max(0, 2-2*i), "- ", o.String())
	}
	for _, e := range p.Decisive() {
		l.detail(deciding, 0, "- ", l.evidence(e))
	}
	if len(p.Also) > 0 {
		var names []string
		for _, a := range p.Also {
			names = append(names, report.ShortName(a.Target))
		}
		l.detail(qualifying, 1, "- ", "also on "+checks.List(slices.Compact(names), 3))
	}
	if all := listed(p); len(all) > 0 {
		s := slices.MaxFunc(all, func(a, b report.Symptom) int { return a.Status.Severity() - b.Status.Severity() })
		weight, rows := background, 0
		if p.Condition == condition.ConfigChanged { // the headline has only the change, and not what it broke
			if weight = deciding; s.Status == checks.Critical && p.Confidence != diagnose.Confirmed {
				rows = 2
			}
		}
		l.detail(weight, rows, "- ", "symptom: "+report.ShortName(s.Target)+": "+s.Summary)
	}
	if state := func() { l.state(margin+"- ", r.Course(p), p) }; p.State == condition.PhaseRecurring || p.CauseEnded {
		l.always(state)
	} else {
		l.ifRoom(deciding, state)
	}
	l.always(func() {
		s := p.Because
		if impact := p.Suffering(); impact != "" {
			s = strings.TrimPrefix(s+"; impact: "+impact, "; ")
		}
		if s != "" {
			l.wrapped(margin+"- ", hang, term.Clean(s))
		}
	})
	l.ifRoom(qualifying, func() { l.rivals(margin+"- ", p) })
	l.always(func() {
		l.steps(margin, p)
		if l.assumed {
			l.wrapped(margin, hang, report.Assumption)
		}
	})
	l.always(func() { l.line(margin + l.paint(color.Faint, "check: "+term.Clean(p.Doc))) })
}

// detail adds a piece of evidence, which gets so many rows at least.
func (l *layout) detail(r rank, rows int, mark, s string) {
	if s == "" {
		return
	}
	l.either(r, func() {
		if rows > 0 {
			l.abridged(rows, margin+mark, hang, term.Clean(s))
		}
	}, func() { l.wrapped(margin+mark, hang, term.Clean(s)) })
}

// unseen adds what could not be checked or read.
func (l *layout) unseen(r *report.Report) {
	for i, x := range l.lacks(r) {
		l.either(qualifying, func() {
			if i == 0 { // the counts include the others
				l.line(l.status(checks.Unknown, 10) + term.Fit(shortLack(x), max(10, l.width-len(indent))))
			}
		}, func() { l.lack(x) })
	}
	l.either(qualifying, func() { l.skipped(r, 1) }, func() { l.skipped(r, maxSkipped) })
	if !r.FromFiles() {
		return
	}
	first := min(1, len(r.Input.Collect))
	l.always(func() { l.coverage(r, first) })
	for _, command := range r.Input.Collect[first:] {
		l.ifRoom(qualifying, func() { l.command(command) })
	}
	if r.Input.Assumes != "" && !l.assumed {
		l.always(func() { l.wrapped(indent, indent, report.Assumption) })
	}
}

// request matches the request at the start of a gap's detail, which would fill the row.
var request = lazyregexp.New(`^[a-z]+:/\S*( at \S+)?: `)

// shortLack puts the reason first, unless there is one target with a short name.
func shortLack(x report.Lack) string {
	const longestName = 24
	ids, on := about(x.Findings)
	who := checks.Count(len(ids), "check")
	if len(on) == 1 && len(on[0]) <= longestName {
		who = on[0]
	}
	return term.Clean(fmt.Sprintf("%s: %s: %s", who, x.Reason, request().ReplaceAllString(x.Detail, "")))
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
