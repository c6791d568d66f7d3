package answer

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/quotation"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
)

// How much of the input is listed without -v.
const (
	mostSkipped = 3
	mostErrors  = 3
	// mostOtherErrors is how many are added to the evidence of a problem.
	mostOtherErrors = 2
)

// input says what was not read, what the files cannot show, and how to collect that.
func (w writer) input() {
	r := w.r
	skipped, limit := r.SkippedInput(), mostSkipped
	if len(skipped) > limit {
		limit = 1
	}
	listed := w.most(len(skipped), limit)
	for _, s := range skipped[:listed] {
		w.add(Skipped, Line{Text: s.String()})
	}
	w.sayRest(Skipped, len(skipped)-listed, "skipped file", "-v")
	if len(r.Problems) > 0 && r.Input != nil && r.Input.Incomplete { // otherwise the headline says so
		w.say(Skipped, "The input was not read to its end")
	}
	if !r.FromFiles() || (r.IsOfDatabases() && r.Totals.Unknown == 0) {
		return
	}
	w.say(Unknown, r.Caveat())
	commands := r.Input.Collect
	if len(r.Problems) > 0 && w.depth == Brief { // what is known matters more than how to collect more
		if commands = commands[:min(1, len(commands))]; r.Problems[0].Confidence == diagnose.Confirmed {
			commands = nil
		}
	}
	if len(commands) == 0 {
		w.say(Unknown, r.Coverage())
		return
	}
	w.say(Unknown, r.Coverage()+". To collect more"+phrase.Prefixed(", assuming ", r.Input.Assumes)+":")
	for _, command := range commands {
		w.add(Unknown, Line{Command: command})
	}
}

// otherErrors adds the errors of an excerpt that no problem has to the evidence, if the cause is not known. They may be all that shows it.
func (w writer) otherErrors() {
	r := w.r
	if len(r.Problems) == 0 || r.Problems[0].Confidence != diagnose.SymptomOnly || !r.FromFiles() || !r.Input.Excerpt || w.depth == Verbose {
		return
	}
	added := 0
	for _, f := range r.Findings {
		isOpenError := f.Status == checks.Info && f.Check != interpret.HarmlessCheck && !f.HasEnded() && !f.Explained && len(f.Quotes) > 0
		if !isOpenError || added == mostOtherErrors || !slices.ContainsFunc(f.Evidence, isErrorLine) {
			continue
		}
		added++
		w.add(Evidence, Line{Text: "The input also has this error, which may show the cause:", Details: []string{quotation.Mark(f.Quotes[0].Text)}})
	}
}

// isErrorLine is false for a line that the catalogue knows only as context, such as an acquired Lease.
func isErrorLine(e checks.Evidence) bool {
	return e.Field == logs.RepeatedField || (report.IsLogLine(e) && interpret.MayBeError(new(logline.Parse(e.Value))))
}

// errorsInFiles quotes the errors that are no problem, or that no check knows. Where nothing was found, the cause may be among them.
func (w writer) errorsInFiles() {
	r := w.r
	if !w.isCalm() || (!r.FromFiles() && w.depth < Verbose) {
		return
	}
	if r.FromFiles() && r.Input.Excerpt && len(r.Problems) == 0 {
		before := len(w.Rows[Info])
		for _, f := range r.Findings {
			isListedElsewhere := (f.HasEnded() && len(r.Ended) > 0) || (f.Check != interpret.UnclassifiedCheck && (r.HasPast() || len(r.Ended) > 0))
			isHarmlessError := f.Status == checks.Info && slices.ContainsFunc(f.Evidence, report.IsLogLine)
			if isHarmlessError && !isListedElsewhere && len(w.Rows[Info]) < mostErrors {
				w.add(Info, OfFinding(f))
			}
		}
		if added := w.Rows[Info][before:]; len(added) > 1 { // without numbers, their details run together
			for i := range added {
				added[i].Number = i + 1
			}
		}
	}
	logs, _ := r.Unclassified()
	listed, samples := w.most(len(logs), mostErrors), 1
	if len(logs) == 1 {
		samples = mostErrors
	}
	for _, log := range logs[:listed] {
		source := logOf(r, log.Target)
		if source == "" && len(logs) > 1 { // the count would read as a total
			source = " of unidentified programs"
		}
		line := Line{Text: "ktriage has no rule for " + checks.Count(log.Lines, "error line") + source + "."}
		for _, frequent := range log.Frequent[:w.most(len(log.Frequent), samples)] {
			line.Details = append(line.Details, "It found "+frequent)
		}
		w.add(Info, line)
	}
	w.sayRest(Info, len(logs)-listed, "such log", "-v")
}

// logOf names the writer of a log, if that is known.
func logOf(r *report.Report, t collectors.Target) string {
	if t.Component == collectors.Cluster && t.Name == "" {
		return ""
	}
	return " of " + r.TargetName(t)
}
