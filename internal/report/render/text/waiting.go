package text

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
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
		t.wrapped(fmt.Sprintf("%8d  ", w.Pods), indent, fmt.Sprintf("%s, %s: %s; %s", term.Clean(w.Turn), age, term.Clean(w.Cause), term.Clean(w.Of)))
	}
	if more := len(ws) - maxWaiting; more > 0 {
		t.line(fmt.Sprintf("%s%d more", indent, more))
	}
}
