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

// Dated puts a time without a year into the year that makes it the latest that
// is less than a day after ref: clocks differ, and klog has no year. A time before
// the year 0 precedes a New Year in its log, and stays that many years earlier.
func Dated(t, ref time.Time) time.Time {
	if !yearless(t) {
		return t
	}
	limit := ref.Add(24*time.Hour - 1)
	if out := t.AddDate(limit.Year(), 0, 0); !out.After(limit) {
		return out
	}
	return t.AddDate(limit.Year()-1, 0, 0)
}

// YearStep compares two times without a year. It returns 1 if t is in the year after last's, -1 if in the one before, or else 0.
func YearStep(last, t time.Time) int {
	// Half a year would be too little: a quiet unit can be silent for that long, and joined logs can start that far back.
	const nineMonths = 273 * 24 * 60 * 60
	switch step := t.Unix() - last.Unix(); {
	case step < -nineMonths:
		return 1
	case step > nineMonths:
		return -1
	}
	return 0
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
