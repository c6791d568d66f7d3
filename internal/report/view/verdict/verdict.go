// Package verdict puts the status of a check on a screen.
package verdict

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

var tones = map[checks.Status]layout.Tone{
	checks.OK: layout.Good, checks.Warning: layout.Warning, checks.Critical: layout.Critical, checks.Unknown: layout.Unknown,
}

// Cell returns a status in upper case and in its colour.
func Cell(status checks.Status) layout.Cell {
	return layout.Cell{Text: strings.ToUpper(status.String()), Tone: tones[status]}
}

// Headline starts a screen with a status and a conclusion.
func Headline(s *layout.Screen, status checks.Status, conclusion string) {
	state := Cell(status)
	s.Headline(state.Tone, state.Text, layout.Capitalize(conclusion))
}
