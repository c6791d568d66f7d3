package text

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render/term"
)

// maxWaiting is how many causes are told of. The worst impact comes first.
const maxWaiting = 10

// waiting writes a line for each thing that pods wait for, however many they are.
func (t *text) waiting(ws []report.Waiting, command string) {
	n := 0
	for _, w := range ws {
		n += w.Pods
	}
	t.wrapped("", indent, fmt.Sprintf("waiting   %s for %s; %s shows what would help", checks.Count(n, "pod"), checks.Count(len(ws), "cause"), term.Clean(command)))
	for _, w := range ws[:min(len(ws), maxWaiting)] {
		age := checks.Span(time.Duration(w.OldestSeconds * float64(time.Second)))
		t.line(cut(fmt.Sprintf("%8d  %s, %s: %s; %s", w.Pods, term.Clean(w.Turn), age, term.Clean(w.Cause), term.Clean(w.Of)), t.width))
	}
	if more := len(ws) - maxWaiting; more > 0 {
		t.line(fmt.Sprintf("%s%d more", indent, more))
	}
}

// cut makes a line end where the terminal does.
func cut(s string, width int) string {
	if r := []rune(s); len(r) > width {
		return string(r[:width-1]) + "…"
	}
	return s
}
