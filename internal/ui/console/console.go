// Package console writes notes and progress to standard error, and asks questions.
package console

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A Console is the streams, environment and clock of one invocation.
type Console struct {
	Stdin                          io.Reader
	Stdout, Stderr                 io.Writer
	StdinTTY, StdoutTTY, StderrTTY bool
	NoColor                        bool // --color=never
	Getenv                         func(string) string
	Now                            func() time.Time

	Name    string                                   // "ktriage" or "kubectl ktriage"
	Renamer func(text string, keep ...string) string // nil if Name is "ktriage"

	// PassingTo, if set, gets the notes of [Console.Passing] in place of standard error.
	PassingTo io.Writer

	// Relayed says that another ktriage, of any release, reads standard error. It expects errors in the form of notes.
	Relayed bool
	// Cluster, if set, names the cluster that a confirmation is about.
	Cluster string
	// IsDangerous makes a confirmation need the whole word.
	IsDangerous bool
}

// notePrefix is how programs, and the near end of --ssh, recognise a note.
const notePrefix = "ktriage: "

// Rename rewrites the ktriage commands in a text to start with Name, except for those to keep.
func (c *Console) Rename(text string, keep ...string) string {
	if c.Renamer == nil {
		return text
	}
	return c.Renamer(text, keep...)
}

// Note writes a message to standard error.
func (c *Console) Note(format string, args ...any) {
	c.replaceProgress(notePrefix + c.printable(fmt.Sprintf(format, args...)) + "\n")
}

// Passing writes a note that matters only while the work is under way.
func (c *Console) Passing(format string, args ...any) {
	if c.PassingTo == nil {
		c.Note(format, args...)
		return
	}
	fmt.Fprintln(c.PassingTo, notePrefix+c.printable(fmt.Sprintf(format, args...)))
}

// HasColor reports whether standard output is a terminal that should get colours.
func (c *Console) HasColor() bool {
	return c.StdoutTTY && !c.NoColor && c.Getenv("NO_COLOR") == "" && c.Getenv("TERM") != "dumb"
}

// Done writes the result of an edit to standard output. A person gets it as the result of a recipe or of a problem's plan.
// The text must be free of control characters.
func (c *Console) Done(result string) {
	if !c.StdoutTTY || c.Relayed {
		fmt.Fprintln(c.Stdout, "done: "+result)
		return
	}
	screen := layout.Screen{Color: c.HasColor()}
	fmt.Fprintf(c.Stdout, "\n%s  %s\n", screen.Paint(layout.Good, "DONE"), result)
}

// PrintError writes why a command failed, and then what to try. The hint may be empty. Neither is wrapped, since
// they may contain commands.
func (c *Console) PrintError(message, hint string) {
	c.printLabelled(layout.Critical, "Error:", message, hint)
}

// PrintWarning is PrintError for a command that carries on, or that exits with 0.
func (c *Console) PrintWarning(message, hint string) {
	c.printLabelled(layout.Warning, "Warning:", message, hint)
}

func (c *Console) printLabelled(tone layout.Tone, label, message, hint string) {
	screen := layout.Screen{Color: c.ShowsProgress() && c.Getenv("NO_COLOR") == "" && !c.NoColor}
	errorLabel, hintLabel := screen.Paint(tone, label)+" ", screen.Paint(layout.Strong, "Hint:")+" "
	if c.Relayed {
		errorLabel, hintLabel = notePrefix, notePrefix+"hint: "
	}
	text := errorLabel + c.printable(message) + "\n"
	if hint != "" {
		text += hintLabel + c.printable(hint) + "\n"
	}
	c.replaceProgress(text)
}

// printable redacts a text and escapes its control characters, since it may come from a cluster or an untrusted file.
func (c *Console) printable(text string) string {
	lines := strings.Split(c.Rename(redact.Setting(text)), "\n")
	for i := range lines {
		lines[i] = term.Clean(lines[i])
	}
	return strings.Join(lines, "\n")
}
