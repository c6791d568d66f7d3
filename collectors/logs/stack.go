package logs

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// stackLines is how many lines may lie between a panic and its stack, or between two frames, such as a signal's details.
const stackLines = 6

// An openStack is the last panic of a log, while its stack may still follow.
type openStack struct {
	hit     *tracked
	line    int // in Log.Lines, of the panic or of its last frame
	reading bool
}

// notePanic expects a stack after the line of a hit. A hit keeps its first stack, as it does its first line.
func (r *Reader) notePanic(h *tracked, l *logline.Line) {
	if h.Stack.Function != "" || !strings.Contains(l.Text, "panic") && !strings.HasPrefix(l.Text, "fatal error: ") {
		return
	}
	r.stack = openStack{hit: h, line: r.log.Lines}
	if _, inline, ok := strings.Cut(l.Text, `[running]:\n`); ok { // a structured line has it in one field
		for frame := range strings.SplitSeq(inline, `\n`) {
			h.Stack.Add(frame)
		}
	}
}

// readStack reads a line that may belong to the stack of the last panic.
func (r *Reader) readStack(l *logline.Line) {
	s := &r.stack
	if s.hit == nil {
		return
	}
	switch text := strings.TrimSpace(l.Text); {
	case r.log.Lines-s.line > stackLines, s.reading && strings.HasPrefix(text, "goroutine "):
		*s = openStack{}
	case !s.reading && interpret.StartsStack(text):
		s.reading, s.line = true, r.log.Lines
	case s.reading && s.hit.Stack.Add(text):
		s.line = r.log.Lines
	}
}
