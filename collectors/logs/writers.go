package logs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	// seam is the jump in time at which one log may end and another begin in the same file.
	seam       = time.Minute
	maxWriters = 32
)

// writers tells how far each writer's lines reach in a file that holds several logs.
// Lines that follow one another without a seam were collected together, so each
// extends the time for which the others' writers are known to have been silent.
type writers struct {
	spans           map[string]*Span
	segment         Span
	current, before []string // the writers named in this segment, and in the last one that names any
}

// writerOf names the host or pod of a line, or else its program. A file that is named after a program is one log.
func (r *Reader) writerOf(by interpret.Emitter, l *logline.Line) string {
	if r.named != "" || !by.Daemon() && l.Instance == "" {
		return ""
	}
	return cmp.Or(l.Instance, string(by))
}

func (w *writers) add(writer string, at time.Time) {
	if at.Unix() != w.segment.Last.Unix() && !w.segment.Last.IsZero() && (at.Sub(w.segment.Last) > seam || w.segment.Last.Sub(at) > seam) {
		back := at.Before(w.segment.Last)
		if w.flush(); back { // no log goes on at an earlier time
			w.before = nil
		}
	}
	widen(&w.segment.First, &w.segment.Last, at)
	if writer != "" && !slices.Contains(w.current, writer) && len(w.current) < maxWriters {
		w.current = append(w.current, strings.Clone(writer))
	}
}

func (w *writers) flush() {
	if len(w.current) > 0 {
		w.before, w.current = w.current, nil
	}
	for _, name := range w.before {
		if w.spans[name] == nil && len(w.spans) < maxNames {
			w.spans[name] = &Span{}
		}
		if s := w.spans[name]; s != nil && !w.segment.Last.IsZero() {
			widen(&s.First, &s.Last, w.segment.First)
			widen(&s.First, &s.Last, w.segment.Last)
		}
	}
	w.segment = Span{}
}

// noteRun measures for how long the processes that exited have been logging again.
func (r *Reader) noteRun(by interpret.Emitter, l *logline.Line, fatal bool) {
	for _, h := range r.exits {
		switch {
		case string(by) != h.Emitter && (by != "" || l.Emitter != ""):
		case h.Host != "" && l.Syslog && h.Host != l.Instance && !r.succeeds(l.Instance, h.Host):
		case fatal:
			h.resumed = time.Time{}
		case l.At.IsZero() || h.Last.IsZero() || l.At.Unix() < h.Last.Unix()+2 && l.At.Sub(h.Last) < time.Second:
		case h.resumed.IsZero():
			h.resumed = l.At
		case l.At.Unix()-h.resumed.Unix() >= int64(h.Uptime/time.Second): // Sub is slow
			h.Uptime = max(h.Uptime, l.At.Sub(h.resumed))
		}
	}
}
