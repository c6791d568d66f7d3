// Package part lays out what several views show: statuses, steps and hints.
package part

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Tone returns the colour of a status.
func Tone(status checks.Status) layout.Tone {
	switch status {
	case checks.OK:
		return layout.Good
	case checks.Warning:
		return layout.Warning
	case checks.Critical:
		return layout.Critical
	case checks.Unknown:
		return layout.Unknown
	}
	return layout.Plain
}

// State returns a status as screens spell it.
func State(status checks.Status) string { return strings.ToUpper(status.String()) }

// Headline states a conclusion after a status.
func Headline(s *layout.Screen, status checks.Status, conclusion string) {
	s.Headline(Tone(status), State(status), conclusion)
}

// Entry starts one item of a list: a row whose label is a state.
func Entry(s *layout.Screen, tone layout.Tone, state, text string) {
	s.Gap()
	s.Hang(term.Pad(s.Paint(tone, state)+" ", layout.Margin), layout.Plain, text)
}
