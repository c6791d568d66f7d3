// Package answer words what a reader sees first: what is broken, why, what to run, and how to tell that it worked.
//
// The text, Markdown, HTML and problems formats only lay an [Answer] out, so they cannot disagree. It is derived from the
// report alone, so a saved report has one too.
package answer

import (
	"iter"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// An Answer is the default report. Its JSON fields are only added to; its sentences may be reworded.
type Answer struct {
	Statement
	// Context says what was examined, and when.
	Context    string      `json:"context"`
	Components []Component `json:"components,omitempty"`
	// More names the flags that show the rest in text and Markdown.
	More string `json:"-"`
}

// A Statement is a headline with its rows.
type Statement struct {
	// Status is that of the problem, or of the report if it has none.
	Status checks.Status `json:"status"`
	// Headline says what the cluster's users experience. Where that is not known, it names the cause.
	Headline string `json:"headline"`
	Rows     Rows   `json:"rows"`
}

// A Topic is the label of a row.
type Topic string

// The topics.
const (
	Cause     Topic = "cause"
	Symptom   Topic = "symptom" // in place of a cause that was not found
	Impact    Topic = "impact"  // of a risk
	Evidence  Topic = "evidence"
	Time      Topic = "time"
	Changed   Topic = "changed"
	Certainty Topic = "certainty" // if the headline has the cause
	Next      Topic = "next"      // in place of a fix, if the steps only investigate
	Fix       Topic = "fix"
	Verify    Topic = "verify"
	Options   Topic = "options"
	Also      Topic = "also"
	Ended     Topic = "ended"
	Earlier   Topic = "earlier"
	Info      Topic = "info"
	Waiting   Topic = "waiting"
	Noticed   Topic = "noticed" // work that is slow, refused or held up, which may be intended
	Unknown   Topic = "unknown"
	Untested  Topic = "untested"
	Skipped   Topic = "skipped"
	Ignored   Topic = "ignored"
	Note      Topic = "note"
)

// Label returns the topic as a heading.
func (t Topic) Label() string { return layout.Capitalize(string(t)) }

// Paragraphs has the topics in their order. Those of a paragraph belong together.
var Paragraphs = [][]Topic{
	{Cause, Symptom, Impact, Evidence, Time, Changed, Certainty},
	{Next, Fix, Verify, Options},
	{Also, Waiting, Noticed, Ended, Earlier, Info, Unknown, Untested, Skipped, Ignored, Note},
}

// Rows has the lines of each topic.
type Rows map[Topic][]Line

// All yields the rows that have lines, in their order.
func (rows Rows) All() iter.Seq2[Topic, []Line] {
	return func(yield func(Topic, []Line) bool) {
		for _, topic := range slices.Concat(Paragraphs...) {
			if len(rows[topic]) > 0 && !yield(topic, rows[topic]) {
				return
			}
		}
	}
}

// A Line is a sentence, with what belongs to it. Each field may hold text from the cluster.
type Line struct {
	// Status is set for another problem, and Number for one of several steps.
	Status *checks.Status `json:"status,omitempty"`
	Number int            `json:"number,omitempty"`
	Text   string         `json:"text,omitempty"`
	// Details are further sentences. Those of a step must be read before its command is run.
	Details []string `json:"details,omitempty"`
	Command string   `json:"command,omitempty"`
	// YAML is for the source of the object that a step edits. It has several lines.
	YAML string `json:"yaml,omitempty"`
	// Seconds is the time that one stage of a request takes, and Share its part of the whole.
	Seconds float64 `json:"seconds,omitempty"`
	Share   float64 `json:"share,omitempty"`
	// Priority says whether a short screen may leave the line out.
	Priority report.Priority `json:"-"`
}

// Prose joins the line's sentences, for a format that wraps them itself.
func (l Line) Prose() string {
	if l.Seconds > 0 {
		return l.Text + ": " + checks.Seconds(l.Seconds)
	}
	return strings.TrimSpace(l.Text + " " + strings.Join(l.Details, " "))
}

// add leaves out a plain sentence that the row has already.
func (rows Rows) add(topic Topic, lines ...Line) {
	for _, line := range lines {
		isRepeated := line.isPlain() && slices.ContainsFunc(rows[topic], func(other Line) bool { return other.Text == line.Text })
		if !isRepeated {
			rows[topic] = append(rows[topic], line)
		}
	}
}

func (l Line) isPlain() bool {
	return l.Status == nil && l.Number == 0 && l.Command == "" && len(l.Details) == 0 && l.Seconds == 0
}

// say adds a clause as a sentence, unless it is empty.
func (rows Rows) say(topic Topic, clause string) {
	if clause != "" {
		rows.add(topic, Line{Text: layout.Sentence(clause)})
	}
}

// A Depth says how much is told.
type Depth int

// The depths.
const (
	Brief   Depth = iota // the default
	Full                 // --full
	Verbose              // -v
)

// Of returns the answer of a report. Beyond Brief it leaves the other problems, ended or not, to [OfProblem].
func Of(r *report.Report, depth Depth) Answer {
	if r.Scope != nil && r.Scope.Workload != nil {
		return ofWorkload(r, depth)
	}
	a := Answer{Statement: Statement{r.Status, quietHeadline(r), Rows{}}, Context: context(r, depth), Components: components(r), More: more(r, depth)}
	if len(r.Problems) > 0 {
		a.Statement = OfProblem(r, r.Problems[0], depth)
	}
	w := writer{r, depth, a.Rows}
	if depth == Brief {
		w.otherProblems()
		w.ended()
	}
	w.namespace()
	w.changes()
	w.past()
	w.otherErrors()
	w.errorsInFiles()
	w.waiting()
	w.young()
	w.notable()
	w.unknown()
	w.untested()
	w.path()
	w.input()
	w.ignored()
	w.foundHosts()
	w.distribution()
	return a
}

// A writer adds the rows that are about the whole run.
type writer struct {
	r     *report.Report
	depth Depth
	Rows
}

// isCalm reports whether there is room for what matters less than a problem.
func (w writer) isCalm() bool { return len(w.r.Problems) == 0 || w.depth == Verbose }

// most returns how many of n items are listed: all with -v, and otherwise up to a limit.
func (w writer) most(n, limit int) int {
	if w.depth == Verbose {
		return n
	}
	return min(n, limit)
}

// sayRest counts the items that a list has left out.
func (w writer) sayRest(topic Topic, left int, noun, flag string) {
	if left > 0 {
		w.say(topic, "add "+flag+" to see "+checks.Count(left, "more "+noun))
	}
}
