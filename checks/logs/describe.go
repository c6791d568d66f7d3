package logs

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// maxNoted is how many further diagnoses of the same check and target become notes.
const maxNoted = 2

// expectedAtStart excuses a message that belongs to a normal start.
const expectedAtStart = "this is expected while a process, pod or node starts"

// describe reports an assessment in words. Total is its hit, with the lines that are counted together with it.
func describe(p *checks.Pass, t collectors.Target, a assessment, total logs.Hit) *checks.Verdict {
	clauses := a.Clauses()
	cause := a.calmed(a.headline(clauses)) + a.listed
	if a.Entry.Slow > 0 || total.Worst >= logs.Delay { // an error's line may also give the time of its request
		cause = withDelay(cause, total)
	}
	subject := a.subjectRef(t)
	quote := quoteAt(a.log, total.Line, total.Count, cmp.Or(a.Quote, total.Sample))
	quote.Writer, quote.Paraphrased = a.otherWriter(t, subject), a.Quote == ""
	v := p.Judge(t, a.status, "%s", a.attributed(cause, subject)).About(subject).Quote(quote)
	switch writer := a.daemon(); {
	case !total.Fatal || total.Object != "" || writer == "":
		v.WithEffect("%s", clauses.Effect)
	case clauses.Effect == "":
		v.WithEffect("%s exits with the quoted error", writer)
	default:
		v.WithEffect("%s, and %s exits", clauses.Effect, writer)
	}
	if a.current() && a.refusesStart() {
		v.Note(checks.NoteReason, "the API server then exited, because it could not finish starting")
	}
	for _, remark := range clauses.Remarks {
		v.Note(checks.NoteCaveat, "%s", remark)
	}
	v.Note(checks.NoteTime, "%s", extent(a.log, total))
	if a.status.Bad() && a.fillsInput() && a.tooFew(a.last()) && a.last().Count == total.Count {
		v.Note(checks.NoteCaveat, "the input has little besides this message, so it does not show how often the error happens")
	}
	if !a.suspect() {
		v.Note(checks.NoteExcuse, "%s", a.why)
	}
	return v
}

// headline returns the cause. Reports put a colon before it, so the explanation of a generic error goes into parentheses:
// "file system is read-only (it was mounted read-only)". A short label, as in "forbidden: …", keeps its colon.
func (r reading) headline(c interpret.Clauses) string {
	if s := r.hit.Stack; s.Function != "" && r.Error == nil && (r.Entry.Has(interpret.Fallback) || r.Entry.Has(interpret.Wrapper)) {
		return r.panicking() + " panicked in " + s.Function
	}
	what, why, explained := strings.Cut(c.Cause, ": ")
	isLabel := strings.Count(what, " ") < 2 || strings.Contains(what, "skew")
	if r.Entry.Kind != interpret.Error || !explained || isLabel || strings.Contains(c.Cause, "(") {
		return c.Cause
	}
	return what + " (" + why + ")"
}

// panicking names the program of a stack, unless the finding's subject does.
func (r reading) panicking() string {
	if program := r.hit.Stack.Program; program != "" && interpret.Emitter(r.hit.Emitter) == interpret.K3s {
		return "the embedded " + string(program)
	}
	return "the process"
}

// attributed says whose words a cause is, where its subject would leave that open.
func (r reading) attributed(cause string, subject condition.Ref) string {
	if rest, ok := strings.CutPrefix(cause, "the process "); ok && interpret.Emitter(r.hit.Emitter) == interpret.K3s {
		return "the Kubernetes server process " + rest
	}
	if subject.Kind == "Namespace" && r.Entry.Check.ID == "kcm-discovery" {
		return "its status reports that " + cause
	}
	return cause
}

// calmWords replace the words that describe a message's repetition, where it is too rare or too early to mean that.
var calmWords = strings.NewReplacer(
	"has no stable leader and holds elections", "held a leader election",
	"keep being reset", "were reset",
	"keep ending with errors", "ended with errors",
	"keeps failing to", "failed to",
)

// calmed leaves out the consequences and suspicions of a message that the report calls harmless.
func (a assessment) calmed(cause string) string {
	if a.suspect() || a.why != expectedAtStart && a.why != tooFewLines {
		return cause
	}
	cause = strings.TrimSuffix(cause, ", so quorum may be lost")
	cause, _, _ = strings.Cut(cause, ", which points to ")
	return calmWords.Replace(cause)
}

// withDelay adds the longest delay of a hit to a cause, ahead of any clause that guesses at the reason.
func withDelay(cause string, h logs.Hit) string {
	if h.Worst <= 0 {
		return cause
	}
	took := checks.Seconds(h.Worst.Seconds())
	if h.Count > 1 {
		took = "up to " + took
	}
	end := strings.Index(cause, ", which points to ")
	if end < 0 {
		end = len(cause)
	}
	return interpret.WithAside(cause[:end], took) + cause[end:]
}

// quoteAt quotes a message of a log, with its place if the reader has that file. One without a line number is from no
// file, and the lines of a log that was read live are counted from the start of a tail.
func quoteAt(l *logs.Log, line, count int, text string) checks.Quote {
	q := checks.Quote{Text: phrase.Essence(text), Count: count} // an older capture has the whole message
	if isLive := l.Local || l.Node != ""; line > 0 && !isLive {
		q.File, q.Line = l.Name, line
	}
	return q
}

// extent says how often a message was seen, or returns "" if the quotation is its only line.
func extent(l *logs.Log, h logs.Hit) string {
	s := "the quoted message appears in " + checks.Count(h.Count, "line")
	switch {
	case h.MoreObjects > 0:
		s = "the quoted message appears on " + checks.Count(h.MoreObjects+1, "object")
	case h.Holds && h.Last.IsZero() && h.Count == 1:
		return ""
	case interpret.Emitter(h.Emitter) == interpret.Events && h.Count == 1 && !l.Previous:
		return ""
	case interpret.Emitter(h.Emitter) == interpret.Events:
		s = "the quoted Event occurred " + checks.Times(h.Count)
	case h.Count == 1 && !l.Previous:
		return ""
	}
	if l.Previous {
		s += " before the last restart"
	}
	return s
}

// noteOthers names the present problems among the hits after the first.
func noteOthers(v *checks.Verdict, all []assessment) {
	noted := []*interpret.Entry{all[0].Entry}
	for _, o := range all[1:] {
		if o.current() && len(noted) <= maxNoted && !slices.Contains(noted, o.Entry) {
			noted = append(noted, o.Entry)
			v.With(setup.RefersTo, o.References()...)
			if cause := o.Clauses().Cause; !strings.Contains(v.Cause, cause) && !o.restates(all[0]) {
				keepWithQuote(v)
				v.Note(checks.NoteDetail, "also reported: %s", cause)
			}
		}
	}
}

// restates reports whether a hit is only a symptom, where the headline is a symptom with its reason, or both are from an object's status.
func (a assessment) restates(head assessment) bool {
	hasReason := head.Entry.Kind == interpret.Symptom && head.Match.Error != nil
	return a.Entry.Kind == interpret.Symptom && a.Match.Error == nil && (hasReason || (a.hit.Holds && head.hit.Holds))
}

// keepWithQuote makes the note on the quotation a detail. Reports print details first, so no other message comes between the two.
func keepWithQuote(v *checks.Verdict) {
	for i, n := range v.Notes {
		if n.Role == checks.NoteTime && strings.HasPrefix(n.Text, "the quoted ") {
			v.Notes[i].Role = checks.NoteDetail
		}
	}
}
