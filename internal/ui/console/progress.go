package console

import (
	"fmt"

	xterm "golang.org/x/term"

	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

const eraseLine = "\r\x1b[K"

// ShowsProgress reports whether standard error is a terminal that can erase a line.
func (c *Console) ShowsProgress() bool { return c.StderrTTY && c.Getenv("TERM") != "dumb" }

// ProgressNote replaces the progress line of a terminal. The caller must call EraseProgress before it prints its result.
func (c *Console) ProgressNote(format string, args ...any) {
	if !c.ShowsProgress() {
		return
	}
	width := layout.DefaultWidth
	if file, ok := c.Stderr.(interface{ Fd() uintptr }); ok {
		if columns, _, err := xterm.GetSize(int(file.Fd())); err == nil && columns > 0 {
			width = columns
		}
	}
	line := term.Clean(notePrefix + c.printable(fmt.Sprintf(format, args...)))
	fmt.Fprint(c.Stderr, eraseLine+term.Fit(line, width-1)) // a line that wraps cannot be erased
}

// EraseProgress removes the progress line.
func (c *Console) EraseProgress() { c.replaceProgress("") }

// replaceProgress erases and writes at once, so that no concurrent progress line comes between.
func (c *Console) replaceProgress(text string) {
	if c.ShowsProgress() {
		text = eraseLine + text
	}
	if text != "" {
		fmt.Fprint(c.Stderr, text)
	}
}
