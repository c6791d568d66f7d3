package logs

import (
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// The lines about one request are logged within this time or, if they have none, within so many lines.
const (
	sameRequest      = time.Second
	sameRequestLines = 4
)

// hangUps tells which timeouts are those of requests that their client had closed. An API server logs both alike, because its
// filter only sees that the request's context has ended (k8s.io/apiserver, pkg/server/filters/timeout.go).
type hangUps struct {
	last    position   // of the last closed request
	pending []*tracked // the latest timeouts, one for each line, if no closed request came before them
	since   position   // of the first of those
}

// A position is where a line stands in its log.
type position struct {
	at   time.Time
	line int
}

func (p position) isNear(other position) bool {
	if p.at.IsZero() || other.at.IsZero() {
		return p.line > 0 && other.line-p.line <= sameRequestLines
	}
	return other.at.Sub(p.at).Abs() <= sameRequest
}

// noteHangUp reads a line that counts towards a hit.
func (r *Reader) noteHangUp(h *tracked, e *interpret.Entry, l *logline.Line) {
	x, here := &r.hangUps, position{l.At, r.log.Lines}
	switch {
	case e.ID == "client-hung-up":
		if x.since.isNear(here) {
			for _, timeout := range x.pending {
				timeout.Abandoned++
			}
		}
		x.last, x.pending = here, x.pending[:0]
	case e.Condition != condition.APITimeouts || !e.Trouble():
	case x.last.isNear(here):
		h.Abandoned++
	case len(x.pending) == 0 || !x.since.isNear(here):
		x.since, x.pending = here, append(x.pending[:0], h)
	case len(x.pending) < maxNames:
		x.pending = append(x.pending, h)
	}
}
