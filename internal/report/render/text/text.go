package text

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/fatih/color"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Write writes the report. One with problems is an overview, unless it is verbose.
// Colour is never the only carrier of meaning.
func Write(w io.Writer, r *report.Report, o Options) error {
	t := newText(w, o)
	if r.Upgrade != nil {
		s := &layout.Screen{Width: o.Width, Color: o.Color}
		showUpgrade(s, r)
		t.w.WriteString(s.String())
		t.suppressed(r)
		if o.Verbose {
			t.all(r)
		}
		return t.w.Flush()
	}
	t.brief, t.statusLines = !o.Verbose, true
	if t.isOverview = t.brief && len(r.Problems) > 0; t.isOverview {
		t.overview(r)
		if o.Advice {
			t.advice(r)
		}
		t.sinceBaseline(r)
	} else {
		t.sections(r)
	}
	return t.w.Flush()
}

// sections writes a header, the functions, the status of each component, the problems with
// the most important first, what is unknown, the vitals and the totals.
func (t *text) sections(r *report.Report) {
	if t.title(r); !r.FromFiles() {
		t.kind(r.Cluster)
	}
	t.functions(r.KnownFunctions())
	if !r.FromFiles() || !r.Input.Excerpt {
		t.components(r)
	}
	for _, p := range r.Problems {
		t.line("")
		t.problem(p)
	}
	if t.o.Advice {
		t.advice(r)
	} else {
		t.harmless(r)
	}
	t.unclassified(r)
	t.ended(r)
	t.timeline(r)
	t.lookBack(r)
	t.lastHealthy(r)
	t.unknown(r)
	t.suppressed(r)
	t.gap = true
	t.vitals(r.Vitals)
	t.gap = false
	if len(r.Waiting) > 0 {
		t.line("")
		t.waiting(r.Waiting, r.WithFlags("ktriage pending"))
	}
	if t.o.Verbose {
		t.all(r)
	}
	t.sinceBaseline(r)
	if r.FromFiles() || len(r.SkippedInput()) > 0 {
		t.line("")
	}
	t.skipped(r)
	if r.FromFiles() {
		t.coverage(r)
	}
	t.unsampled(r)
	if t.assumed || r.FromFiles() && r.Input.Assumes != "" {
		t.wrapped(label("note", 0), indent, report.Assumption)
	}
	t.line("")
	t.verdict(r)
}

// unsampled says what a run that finished early has left out.
func (t *text) unsampled(r *report.Report) {
	if !r.FinishedEarly {
		return
	}
	note := "the run ended at the first sample, so no rate or latency was measured; --window 10s measures them"
	if r.NotRun > 0 {
		note = fmt.Sprintf("the run ended at the first sample, so no rate or latency was measured and %s did not run; --window 10s covers them",
			checks.Count(r.NotRun, "check"))
	}
	t.line("")
	t.wrapped(label("note", 0), indent, note)
}

func (t *text) sinceBaseline(r *report.Report) {
	if r.Changes != nil {
		t.line("")
		t.w.WriteString(Changes(r.Changes, t.o))
	}
}

func (t *text) title(r *report.Report) {
	if r.FromFiles() {
		t.fileHeader(r)
	} else {
		t.header(r)
	}
}

type text struct {
	w     *bufio.Writer
	o     Options
	width int
	brief bool // tell the vitals that count most, and not all

	assumed     bool // a command that was printed assumes a distribution
	statusLines bool // they say what responded, so the header need not
	isOverview  bool // only the first problem has its details
	isCrowded   bool // the first problem needs the room of the commands that would collect more input
	gap         bool // an empty line goes before the next one
}

func newText(w io.Writer, o Options) *text {
	return &text{w: bufio.NewWriter(w), o: o, width: cmp.Or(o.Width, 80)}
}

func (t *text) line(s string) {
	if t.gap && s != "" {
		t.w.WriteByte('\n')
	}
	t.gap = false
	t.w.WriteString(strings.TrimRight(s, " ") + "\n")
}

// wrapped writes a paragraph behind a first prefix, its other lines behind rest.
func (t *text) wrapped(first, rest, s string) {
	for i, l := range term.Wrap(s, t.width-len([]rune(rest))) {
		if i == 0 {
			t.line(first + l)
		} else {
			t.line(rest + l)
		}
	}
}

func (t *text) header(r *report.Report) {
	c := r.Cluster
	distribution := c.Distribution
	if distribution == "unknown" {
		distribution = ""
	}
	what := strings.TrimSpace(distribution + " " + c.Version)
	parts := []string{cmp.Or(term.Clean(c.Name), "cluster")}
	if what != "" {
		parts = append(parts, term.Clean(what))
	}
	if c.Nodes > 0 {
		parts = append(parts, checks.Count(c.Nodes, "node"))
	}
	var reached []string
	if c.Mode == "managed" && !slices.ContainsFunc(c.Reached, func(x report.Reached) bool { return x.Component == collectors.APIServer }) {
		reached = append(reached, "apiserver answers") // of how many, its keeper knows
	}
	for _, x := range c.Reached {
		reached = append(reached, fmt.Sprintf("%s %d/%d", term.Clean(string(x.Component)), x.Answered, x.Known))
	}
	if len(r.Viewpoints) > 0 {
		parts = append(parts, "collected on "+term.Clean(checks.List(r.Viewpoints, 5)))
	} else if c.Mode == "node" {
		parts = append(parts, "the node itself, without the API")
	} else if !t.statusLines || len(c.Reached) == 0 && !r.Responded() {
		parts = append(parts, cmp.Or(strings.Join(reached, " "), "nothing reached"))
	}
	window := fmt.Sprintf("%s, took %.1fs", term.Clean(r.WindowSummary()), r.DurationSeconds)
	switch at := r.StartedAt.Format(time.RFC3339); {
	case r.Source == "live" || r.Source == "node":
		parts = append(parts, window)
	case t.isOverview && !r.Remembered:
		parts = append(parts, "captured "+at)
	default:
		parts = append(parts, window, "from "+term.Clean(r.Source)+" of "+at)
	}
	t.wrapped("", "  ", strings.Join(parts, " · "))
}

// kind tells what is different in a cluster of its kind, and by what it is taken
// for one. Of one that shows everything there is nothing to know beforehand.
func (t *text) kind(c report.Cluster) {
	if c.Evidence == "" || c.Means == "" && !t.o.Verbose {
		return
	}
	var parts []string
	switch {
	case c.Distribution != "unknown":
		parts = append(parts, "identified as "+c.Distribution+" from "+c.Evidence)
	case c.Mode == "managed":
		parts = append(parts, "identified as a managed cluster from "+c.Evidence)
	}
	if c.Means != "" {
		parts = append(parts, c.Means)
	}
	t.wrapped("  ", "  ", term.Clean(strings.Join(parts, "; ")))
}

const indent = "          "

// problem writes what is wrong, by what that is told, what to do, and what comes of
// it, in the order in which somebody reads who was just woken.
func (t *text) problem(p report.Problem) {
	t.entry(t.status(p.Status, 10), p.Headline(), p.Rows())
	for _, e := range p.OtherEvidence() {
		t.rows([]report.Row{{Label: "data", Text: t.evidence(e)}})
	}
	t.steps(margin, p)
	for i, r := range p.OtherRemedies() {
		if i == 0 {
			t.line(margin + "other options:")
		}
		t.remedy(margin+"-  ", r)
	}
	t.alsoOn(p.Also)
	t.symptoms(p)
	t.rows(rivalRows(p))
	if t.o.Verbose {
		t.rows(p.ReasoningRows())
	}
	if p.Doc != "" {
		t.rows([]report.Row{{Label: "check", Text: p.Doc}})
	}
}

// rivalRows names the other findings that could explain a problem's symptoms.
func rivalRows(p report.Problem) []report.Row {
	if len(p.AlsoPossible) == 0 {
		return nil
	}
	var names []string
	for _, a := range p.AlsoPossible {
		names = append(names, a.Headline())
	}
	return []report.Row{{Label: "note", Text: "other possible causes: " + strings.Join(names[:min(len(names), 2)], "; "), Priority: report.Context}}
}

func (t *text) steps(margin string, p report.Problem) {
	for i, r := range p.Steps() {
		t.remedy(fmt.Sprintf("%s%d. ", margin, i+1), r)
	}
	if p.NoRepair != "" {
		t.wrapped(margin, margin+"  ", "no repair: "+term.Clean(p.NoRepair))
	}
}

// remedy writes a step. Its command stays on one line, however long, to be copied whole.
func (t *text) remedy(label string, r report.Remedy) {
	title, below := term.Clean(r.Title), strings.Repeat(" ", len(label))
	if caution := r.Caution(); caution != "" {
		title += " (" + term.Clean(caution) + ")"
	}
	if r.Command == "" {
		t.wrapped(label, below, title)
		return
	}
	t.assumed = t.assumed || r.Assumes != ""
	t.wrapped(label, below, title+":")
	t.line(below + prompt(r) + t.paint(color.FgCyan, term.Clean(r.Command)))
}

// prompt shows on which machine a command is to be typed.
func prompt(r report.Remedy) string {
	if on := r.Machines(); on != "" {
		return "[" + term.Clean(on) + "] $ "
	}
	return "$ "
}

// Problem writes one problem of a report in full.
func Problem(p report.Problem, o Options) string {
	var b strings.Builder
	t := newText(&b, o)
	t.problem(p)
	t.w.Flush()
	return b.String()
}

func (t *text) evidence(e checks.Evidence) string {
	s := e.Field + ": " + e.Value + report.Bound(e)
	if e.Limit != "" && e.Source != "" && t.o.Verbose {
		s += " (" + e.Source + ")"
	}
	return s
}

func (t *text) alsoOn(as []report.Also) {
	for _, a := range as {
		t.rows([]report.Row{{Label: a.Label(), Text: a.Statement()}})
	}
}

func (t *text) advice(r *report.Report) {
	for _, f := range r.Findings {
		if f.Status == checks.Info {
			t.line("")
			t.entry(t.status(f.Status, 10), f.Headline(), append(f.Rows(), report.Row{Label: "check", Text: "ktriage explain " + string(f.Check)}))
		}
	}
}

// unknown writes what is not known and nothing explains, grouped by what would
// mend it: ten checks that lack one credential are one line.
func (t *text) unknown(r *report.Report) {
	lacks := t.lacks(r)
	if len(lacks) > 0 {
		t.line("")
	}
	const mostAbsent = 6 // an old capture may lack dozens of requests
	absent := 0
	hinted := map[string]bool{}
	for _, l := range lacks {
		if l.Reason == collectors.NotAsked && !t.o.Verbose {
			if absent++; absent > mostAbsent {
				continue
			}
		}
		if hinted[l.Remedy] && !t.o.Verbose {
			l.Remedy = ""
		}
		hinted[l.Remedy] = true
		t.lack(r, l)
	}
	if absent > mostAbsent {
		t.line(fmt.Sprintf("%sand %d more (-v lists them)", indent, absent-mostAbsent))
	}
}

func (t *text) lacks(r *report.Report) []report.Lack {
	lacks := r.Lacks()
	if r.FromFiles() && !t.o.Verbose { // the line on coverage stands for what the files lack
		lacks = slices.DeleteFunc(lacks, func(l report.Lack) bool { return l.Reason == collectors.NotAsked || l.Reason == collectors.Absent })
	}
	return lacks
}

// reasonLabels replace the reasons whose own names would not tell a reader what happened.
var reasonLabels = map[collectors.Reason]string{collectors.NoPath: "not reached", collectors.Canceled: "not checked"}

func (t *text) lack(r *report.Report, l report.Lack) {
	ids, on := about(r, l.Findings)
	cause := term.Clean(l.Detail)
	switch l.Reason {
	case collectors.NotAsked:
	case collectors.Absent: // the detail says what is absent
		cause = checks.List(on, 2) + ": " + cause
	default:
		cause = fmt.Sprintf("%s: %s: %s", checks.List(on, 2), cmp.Or(reasonLabels[l.Reason], term.Clean(string(l.Reason))), cause)
	}
	t.wrapped(t.status(checks.Unknown, 10), indent, fmt.Sprintf("%s (%s)", cause, checks.Count(len(ids), "check")))
	if t.o.Verbose {
		t.wrapped(indent+"checks: ", indent+"  ", checks.List(ids, 4))
	}
	if l.Remedy != "" {
		t.wrapped(indent+"hint: ", indent+"      ", term.Clean(l.Remedy))
	}
}

// about lists the checks and the targets of findings, each once. A component is left out beside one of its instances.
func about(r *report.Report, fs []report.Finding) (ids, on []string) {
	for _, f := range fs {
		if id := term.Clean(string(f.Check)); !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
		isPart := func(x report.Finding) bool { return x.Target.Component == f.Target.Component && x.Target.Name != "" }
		if f.Target.Name == "" && slices.ContainsFunc(fs, isPart) {
			continue
		}
		if n := term.Clean(r.TargetName(f.Target)); !slices.Contains(on, n) {
			on = append(on, n)
		}
	}
	return ids, on
}

func (t *text) all(r *report.Report) {
	t.line("")
	for _, f := range r.Findings {
		t.wrapped(t.status(f.Status, 11), indent+"  ", fmt.Sprintf("%s %s: %s", term.Clean(string(f.Check)), term.Clean(f.Target.String()), term.Clean(f.Summary)))
	}
}
