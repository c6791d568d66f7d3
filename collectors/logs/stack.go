package logs

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// stackLines is how many lines may lie between a panic and its stack, or between two frames, such as a signal's details.
const stackLines = 6

// A structured line has its stack in one field. JSON escapes its line breaks, and klog's lines are joined with spaces.
var (
	escapedSpace = strings.NewReplacer(`\n`, " ", `\t`, " ")
	inlineFrame  = lazyregexp.New(`(\S+\([^()]*\)) +\S+\.go:\d+`)
)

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
	if _, inline, ok := strings.Cut(l.Text, "[running]:"); ok {
		inline, _, _ = strings.Cut(escapedSpace.Replace(inline), " goroutine ")
		for _, frame := range inlineFrame().FindAllStringSubmatch(inline, -1) {
			h.Stack.Add(frame[1])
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
