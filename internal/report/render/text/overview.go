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
// of the others, what was not seen, and counts of the rest. A field is written whole or left to --full, and never cut.
func (t *text) overview(r *report.Report) {
	first := r.Problems[0]
	rows := append(r.BriefRows(first), rivalRows(first)...)
	if !t.o.Full { // what is known matters more than how to collect more
		essential := slices.DeleteFunc(slices.Clone(rows), func(row report.Row) bool { return row.Priority > report.Supporting })
		t.isCrowded = t.height(func(t *text) { t.screen(r, essential) }) > t.o.screenHeight()
	}
	used := t.height(func(t *text) { t.screen(r, nil) })
	t.screen(r, t.fit(rows, used))
}

// screen writes the overview with those rows of the first problem.
func (t *text) screen(r *report.Report, rows []report.Row) {
	if t.title(r); !r.FromFiles() {
		t.kind(r.Cluster)
	}
	t.functions(r.KnownFunctions())
	t.instances(r)
	if t.o.Full {
		t.problemsInFull(r)
	} else {
		t.problemsInBrief(r, rows)
	}
	for _, f := range r.UntracedEdits() {
		t.wrapped(label("changed", 0), indent, term.Clean(f.Headline())+"; no problem is traced to that")
	}
	t.unknown(r)
	t.skipped(r)
	if r.FromFiles() {
		t.coverage(r)
		if r.Input.Assumes != "" && !t.assumed && len(t.collectCommands(r)) > 0 {
			t.wrapped(indent, indent, report.Assumption)
		}
	}
	t.unsampled(r)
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
		if detail == "" && (r.FromFiles() || s.Status != checks.Critical) {
			continue
		}
		// An instance that was not reached may be up too.
		unreached := slices.ContainsFunc(s.Instances, func(i report.Instance) bool { return i.State == report.Unreached })
		if _, counted := r.ReachedOf(s.Component); counted && !unreached {
			detail = strings.Replace(detail, " responding", " up", 1)
		}
		name := term.Clean(string(s.Component)) + " "
		// No check can judge a component that is down, but its state is known.
		isDown := len(s.Instances) > 0 && !slices.ContainsFunc(s.Instances, func(i report.Instance) bool { return i.State != report.Down })
		if s.Status != checks.OK && (s.Status != checks.Unknown || !isDown) {
			name += t.status(s.Status, 0)
		}
		words = append(words, strings.TrimSpace(name+term.Clean(detail)))
	}
	if len(words) > 0 {
		t.joined("", margin, words)
	}
}

func (t *text) problemsInBrief(r *report.Report, rows []report.Row) {
	first := r.Problems[0]
	t.line("")
	headline := term.Wrap(term.Clean(first.Headline()), t.width-len(indent))
	t.line(t.status(first.Status, 10) + t.paint(color.Bold, strings.Join(headline, "\n"+indent)))
	t.rows(rows)
	t.steps(margin, first)
	t.assumption()
	t.gap = true
	for _, p := range r.Problems[1:] {
		t.entry(t.status(p.Status, 10), p.Headline(), p.EntryRows())
	}
}

func (t *text) problemsInFull(r *report.Report) {
	for _, p := range r.Problems {
		t.line("")
		t.problem(p)
	}
	t.assumption()
	t.ended(r)
	t.gap = true
}

func (t *text) assumption() {
	if t.assumed {
		t.wrapped(margin, hang, report.Assumption)
	}
}

// entry writes a headline behind its label, and its rows.
func (t *text) entry(label, headline string, rows []report.Row) {
	t.wrapped(label, indent, term.Clean(headline))
	t.rows(rows)
}

// counts writes how much there is of what only --full or -v lists.
func (t *text) counts(r *report.Report) {
	var symptoms, waiting, changes, expired int
	for _, p := range r.Problems {
		symptoms += len(p.ListedSymptoms())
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
		s += "; not all checks ran"
	}
	more := " (see --full)"
	if t.o.Full {
		more = " (see -v)"
	}
	t.wrapped("", margin, s+more)
}
