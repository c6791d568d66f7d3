package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
)

// legacyEnding stands before the reason why a finding has ended, in a report without descriptions.
const legacyEnding = "; ended: "

// legacyReasons are the facts whose evidence such a report needs beside its summary.
var legacyReasons = []string{"placement.seen", "controllers.quota-numbers"}

// addDescriptions gives the problems of an older report a description: the summary is the cause, and the evidence
// supplies the rest. Nothing else reads a summary or the text of a number.
func (r *Report) addDescriptions() {
	for _, problems := range [][]Problem{r.Problems, r.Ended} {
		for i := range problems {
			p := &problems[i]
			if p.Cause != "" {
				continue
			}
			p.Description = legacyDescription(p.Summary, p.Evidence)
			for j, s := range p.Symptoms {
				p.Symptoms[j].Description = legacyDescription(s.Summary, nil)
			}
		}
	}
}

func legacyDescription(summary string, evidence []checks.Evidence) checks.Description {
	cause, ending, hasEnded := strings.Cut(summary, legacyEnding)
	d := checks.Description{Cause: cause}
	note := func(role checks.NoteRole, text string) {
		d.Notes = append(d.Notes, checks.Note{Role: role, Text: text})
	}
	var quote checks.Quote
	for _, e := range evidence {
		switch {
		case IsLogLine(e):
			quote.Text = e.Value
		case isLogPosition(e):
			colon := strings.LastIndex(e.Value, ":")
			quote.File = e.Value[:max(0, colon)]
			quote.Line, _ = strconv.Atoi(e.Value[colon+1:])
		case e.Crossed():
			note(checks.NoteDetail, e.Field+": "+e.Value+Bound(e))
		case e.Limit == "" && slices.Contains(legacyReasons, e.Fact):
			note(checks.NoteReason, e.Field+": "+e.Value)
		}
	}
	switch summaryQuotes := strings.Contains(cause, `: "`); {
	case quote.Text != "" && !summaryQuotes:
		quote.Paraphrased = true
		d.Quotes = []checks.Quote{quote}
	case quote.File != "":
		note(checks.NoteDetail, "logged at "+position(quote))
	}
	if hasEnded {
		note(checks.NoteEnding, "ended: "+ending)
	}
	return d
}
