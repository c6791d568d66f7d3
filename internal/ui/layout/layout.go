// Package layout has the parts from which every screen is built, so that all commands look alike:
//
//	CRITICAL  New pods are refused in every namespace       a headline
//
//	Cause     The webhook policy does not answer.           a row
//	Fix       Delete the webhook:
//	            ktriage fix object ...                      a command
//
//	etcd             cp-1     cp-2                          a table
//	  WAL fsync p99  255ms !  3ms
//
// Every part escapes its text, which may come from a cluster. Colour never carries meaning alone.
package layout

import (
	"cmp"
	"io"
	"strings"

	"github.com/fatih/color"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/ui/term"
)

const (
	// DefaultWidth is for output that is not a terminal.
	DefaultWidth = 80
	// Margin is the width of a row's label, with the space after it.
	Margin = 10
)

// A Tone is how a text is highlighted on a terminal.
type Tone int

// The tones.
const (
	Plain Tone = iota
	Good
	Warning
	Critical
	Unknown
	Strong
	Faint
	Code
)

var attributes = map[Tone][]color.Attribute{
	Good: {color.FgGreen}, Warning: {color.FgYellow}, Critical: {color.FgRed, color.Bold}, Unknown: {color.FgMagenta},
	Strong: {color.Bold}, Faint: {color.Faint}, Code: {color.FgCyan},
}

// A Screen collects the lines of one output. The zero Screen is plain and has the DefaultWidth.
type Screen struct {
	Width int
	Color bool

	lines    []string
	wantsGap bool
}

func (s *Screen) width() int { return cmp.Or(s.Width, DefaultWidth) }

// Paint escapes a text and highlights it, for [Screen.Raw].
func (s *Screen) Paint(tone Tone, text string) string {
	text = term.Clean(text)
	if !s.Color || tone == Plain || text == "" {
		return text
	}
	c := color.New(attributes[tone]...)
	c.EnableColor()
	return c.Sprint(text)
}

// Raw adds a line as it is. Its text must have passed through [Screen.Paint].
func (s *Screen) Raw(line string) {
	if s.wantsGap && len(s.lines) > 0 {
		s.lines = append(s.lines, "")
	}
	s.lines, s.wantsGap = append(s.lines, strings.TrimRight(redact.Custom(line), " ")), false
}

// Gap separates what follows by one empty line. There is never one at the start or the end.
func (s *Screen) Gap() { s.wantsGap = true }

// Hang wraps a text after a painted lead, and indents the further lines to match.
func (s *Screen) Hang(lead string, tone Tone, text string) {
	indent := term.Columns(lead)
	for _, line := range term.Wrap(term.Clean(text), s.width()-indent) {
		s.Raw(lead + s.Paint(tone, line))
		lead = term.Pad("", indent)
	}
}

// Headline states a conclusion after a state such as OK or CRITICAL. Every screen starts with one.
func (s *Screen) Headline(tone Tone, state, conclusion string) {
	s.Hang(s.Paint(tone, state)+"  ", Strong, conclusion)
}

// Label returns the lead of a row.
func (s *Screen) Label(label string) string { return term.Pad(s.Paint(Strong, label)+" ", Margin) }

// Row puts sentences beside a label, each on its own line, and leaves out empty ones. An empty label continues the row above.
func (s *Screen) Row(label string, sentences ...string) {
	for _, sentence := range sentences {
		if sentence != "" {
			s.Hang(s.Label(label), Plain, sentence)
			label = ""
		}
	}
}

// Command is a row with a command to paste. It is never wrapped.
func (s *Screen) Command(label, command string) {
	s.Raw(s.Label(label) + "  " + s.Paint(Code, command))
}

// Text adds a paragraph at the left edge.
func (s *Screen) Text(tone Tone, text string) { s.Hang("", tone, text) }

// Lines returns the screen so far.
func (s *Screen) Lines() []string { return s.lines }

func (s *Screen) String() string {
	if len(s.lines) == 0 {
		return ""
	}
	return strings.Join(s.lines, "\n") + "\n"
}

// Print writes the screen.
func (s *Screen) Print(w io.Writer) error {
	_, err := io.WriteString(w, s.String())
	return err
}

// Bar draws a share from 0 to 1 in at most that many columns.
func Bar(share float64, columns int) string {
	if !(share > 0) { // also NaN
		return ""
	}
	return strings.Repeat("█", int(min(share, 1)*float64(columns)+0.5))
}
