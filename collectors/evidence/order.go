package evidence

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	// maxReversed bounds the memory for a log that is saved newest first, which has to be read from its end.
	maxReversed = 64 << 20
	lineSize    = 256 // of a logline.Line without its text
	// A log is in the usual order after this many steps forward in time, or this many lines that do not show the opposite.
	stepsToDecide, linesToDecide = 3, 1000
	// A log is newest first if it steps back this many times as often as forward. Writers overtake each other.
	backPerForward = 10
)

// A chronology puts the lines of a log that is saved newest first, as by journalctl -r, in the order of time: only a later line
// can clear an error. It holds a log's first lines until their times show the direction.
type chronology struct {
	held                []logline.Line
	size, dropped       int
	forward, back, ties int
	last                [2]time.Time // with a year, and without
	inOrder             bool
}

// addInOrder passes a line to the log, or holds it.
func (f *textFile) addInOrder(l logline.Line) {
	c := &f.order
	switch {
	case c.inOrder, len(c.held) == 0 && l.At.IsZero():
		f.addToLog(l)
		return
	case c.size > maxReversed:
		c.dropped++
		return
	}
	c.step(l.At)
	c.held, c.size = append(c.held, l), c.size+len(l.Text)+lineSize
	if !c.newestFirst() && (c.forward >= stepsToDecide && c.forward > c.back || len(c.held) >= linesToDecide || c.size > maxReversed) {
		f.flushOrder()
		c.inOrder = true
	}
}

// step compares a time with the last one of its kind. Syslog's has whole seconds, and the program's own does not.
func (c *chronology) step(at time.Time) {
	if at.IsZero() {
		return
	}
	last := &c.last[0]
	if at.Year() == 0 {
		last = &c.last[1]
	}
	before := *last
	if *last = at; at.Nanosecond() == 0 || before.Nanosecond() == 0 {
		at, before = at.Truncate(time.Second), before.Truncate(time.Second)
	}
	switch {
	case before.IsZero():
	case at.After(before):
		c.forward++
	case at.Before(before):
		c.back++
	default:
		c.ties++
	}
}

// newestFirst does not take two pasted excerpts for a reversed log: each of those is in order.
func (c *chronology) newestFirst() bool {
	return c.back >= backPerForward*c.forward && (c.back > 1 || c.back == 1 && c.ties == 0)
}

// flushOrder ends a log. A line without a time stays after the one that it continues.
func (f *textFile) flushOrder() {
	c := f.order
	f.order = chronology{}
	if c.dropped > 0 {
		f.note(fmt.Errorf("it is saved newest first, and its %d oldest lines were skipped; reverse it with tac to have all of it read", c.dropped))
	}
	end := len(c.held)
	for i := range slices.Backward(c.held) {
		if i == 0 || c.newestFirst() && !c.held[i].At.IsZero() {
			for _, l := range c.held[i:end] {
				f.addToLog(l)
			}
			end = i
		}
	}
}
