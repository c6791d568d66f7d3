// Package console writes notes and progress to standard error and asks for confirmation.
package console

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A Console is the streams, environment and clock of one invocation.
type Console struct {
	Stdin                io.Reader
	Stdout, Stderr       io.Writer
	StdoutTTY, StderrTTY bool
	Getenv               func(string) string
	Now                  func() time.Time

	Name    string              // "ktriage" or "kubectl ktriage"
	Renamer func(string) string // nil if Name is "ktriage"
}

// Rename rewrites the ktriage commands in a text to start with Name.
func (c *Console) Rename(text string) string {
	if c.Renamer == nil {
		return text
	}
	return c.Renamer(text)
}

// Note writes a message to standard error. It redacts it and escapes control
// characters, since the text may come from a cluster or an untrusted file.
func (c *Console) Note(format string, args ...any) {
	text := c.Rename(redact.Output(fmt.Sprintf(format, args...)))
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = term.Clean(lines[i])
	}
	fmt.Fprintf(c.Stderr, "ktriage: %s\n", strings.Join(lines, "\n"))
}

// ProgressNote is Note, if standard error is a terminal.
func (c *Console) ProgressNote(format string, args ...any) {
	if c.StderrTTY {
		c.Note(format, args...)
	}
}

// Confirm asks the user to type yes. An interrupt counts as no.
func (c *Console) Confirm(ctx context.Context) bool {
	fmt.Fprint(c.Stderr, "ktriage: type yes to do this: ")
	answer := make(chan string, 1)
	go func() { // ends with the input, or the program
		line, _ := bufio.NewReader(c.Stdin).ReadString('\n')
		answer <- line
	}()
	select {
	case line := <-answer:
		return strings.TrimSpace(line) == "yes" && ctx.Err() == nil
	case <-ctx.Done():
		fmt.Fprintln(c.Stderr)
		return false
	}
}
