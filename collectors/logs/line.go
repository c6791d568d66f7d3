package logs

import (
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A Line is one line of a log, freed of what carried it.
type Line struct {
	At   time.Time // zero if it does not say; of klog without a carrier, in the year 0
	Text string    // as the component wrote it
	Kind Kind
}

// A Kind is the shape of a line.
type Kind int

// The kinds. Other is a line that carries on another, or is of no shape known.
const (
	Other Kind = iota
	Klog
	Zap
	Capnslog
)

// Parse reads one line. It never fails: what has no known shape is Other.
func Parse(b []byte) Line { return lineOf(logline.Parse(string(b))) }

func lineOf(l logline.Line) Line {
	out := Line{At: l.At, Text: l.Text}
	switch l.Format {
	case logline.Klog:
		out.Kind = Klog
	case logline.Zap:
		out.Kind = Zap
	case logline.Capnslog:
		out.Kind = Capnslog
	}
	if out.Kind != Other && l.Text[0] == '{' {
		out.Text = l.Plain()
	}
	return out
}

// Looks reports whether a line looks like one of a log, or like what a client
// prints when a request fails.
func Looks(line string) bool {
	l := logline.Parse(line)
	return l.Format != logline.Text || l.Level >= logline.Error || l.Emitter != ""
}

// Dated puts a time without a year into the year that makes it the latest that
// is not after ref by more than a day: clocks differ, and klog has no year.
func Dated(t, ref time.Time) time.Time {
	if t.IsZero() || t.Year() != 0 {
		return t
	}
	out := time.Date(ref.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), time.UTC)
	if out.After(ref.Add(24 * time.Hour)) {
		out = time.Date(ref.Year()-1, t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), time.UTC)
	}
	return out
}

// A calendar dates the lines of one log. It remembers the last day, as Dated is slow.
type calendar struct{ day, shift int64 } // the day's start in the year 0, and what Dated added to it, in seconds

// near is Dated with a reference half a year after last.
func (c *calendar) near(t, last time.Time) time.Time {
	const day = 24 * 60 * 60
	const unambiguous = 180 * day
	at := t.Unix()
	if away := at + c.shift - last.Unix(); at >= c.day && at < c.day+day && -unambiguous < away && away < unambiguous {
		return time.Unix(at+c.shift, int64(t.Nanosecond())).UTC()
	}
	out := Dated(t, last.Add(halfYear))
	c.day, c.shift = t.Truncate(day*time.Second).Unix(), out.Unix()-at
	return out
}
