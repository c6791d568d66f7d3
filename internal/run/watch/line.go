package watch

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A line is an event as it is printed. Its JSON fields are a contract.
type line struct {
	Time        time.Time      `json:"time"` // of the start or the end; of the diagnosis for the other events
	Event       eventKind      `json:"event"`
	Check       checks.ID      `json:"check"`
	Target      string         `json:"target"`
	Also        []string       `json:"also,omitempty"` // other targets with the same problem
	Condition   condition.Kind `json:"condition,omitempty"`
	Status      checks.Status  `json:"status"`
	Summary     string         `json:"summary"`
	From        time.Time      `json:"from"`
	To          time.Time      `json:"to,omitzero"`
	Seconds     float64        `json:"seconds,omitempty"`
	Approximate bool           `json:"approximate,omitempty"`
	Usage       []string       `json:"usage,omitempty"` // who used the node's disk and CPU
	Capture     string         `json:"capture,omitempty"`

	statement string // the summary with its subject
	initial   bool   // it may have begun before From
}

func newLine(e event, now time.Time) line {
	second := func(t time.Time) time.Time { return t.UTC().Truncate(time.Second) }
	p := e.best
	l := line{
		Time: second(now), Event: e.kind, Check: p.Check, Target: p.Target.String(), Condition: p.Condition,
		Status: p.Status, Summary: p.Sentence(), From: second(e.span.From), Approximate: e.span.Approximate, initial: e.initial,
		statement: p.Root().Statement(),
	}
	if !l.Status.Bad() { // it was over when it was diagnosed
		l.Status = checks.Warning
	}
	for _, a := range p.Also {
		if t := a.Target.String(); t != l.Target && !slices.Contains(l.Also, t) {
			l.Also = append(l.Also, t)
		}
	}
	for _, x := range p.Evidence {
		if report.IsUsage(x) {
			l.Usage = append(l.Usage, fmt.Sprintf("%s %v", x.Field, x.Value))
		}
	}
	switch e.kind {
	case started:
		l.Time = l.From
	case ended:
		l.Time, l.To = second(e.span.To), second(e.span.To)
		l.statement = report.AtTheTime + l.statement
	}
	if e.kind == ended || e.kind == stillOpen {
		l.Seconds = l.Time.Sub(l.From).Seconds()
	}
	return l
}

func (l line) json() string {
	b, _ := json.Marshal(redact.Output(l)) // it holds only strings, times and numbers
	// Package json escapes only the first 32 control characters.
	var out strings.Builder
	for _, r := range string(b) {
		if unicode.IsControl(r) {
			fmt.Fprintf(&out, `\u%04x`, r)
		} else {
			out.WriteRune(r)
		}
	}
	return out.String()
}

func (l line) text() string {
	s := fmt.Sprintf("%s %-7s %-8s %s", l.Time.Format(time.RFC3339), l.Event, l.Status, l.statement)
	if len(l.Also) > 0 {
		s += "; also " + checks.List(l.Also, 4)
	}
	s = strings.Join(append([]string{s}, l.Usage...), "; ")
	if l.Event == ended || l.Event == stillOpen {
		length := (time.Duration(l.Seconds) * time.Second).String()
		switch {
		case l.Event == stillOpen:
			length += " so far"
		case l.initial:
			length = "at least " + length
		case l.Approximate:
			length = "at most " + length
		}
		saved := "no capture"
		if l.Capture != "" {
			saved = "capture " + l.Capture
		}
		s += fmt.Sprintf(" (%s, %s)", length, saved)
	}
	return term.Clean(s)
}
