package logs

import (
	"cmp"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	halfYear = 182 * 24 * time.Hour
	maxYears = 20 // of a log without years; more New Years mean that its lines are in no order
)

type period struct {
	since, until time.Time
	outside      bool // the last line with a time was
}

// Period makes the Reader ignore lines before since and after until. Either may be
// zero. Call it before adding lines.
func (r *Reader) Period(since, until time.Time) {
	r.period = period{since: since, until: until}
	r.log.Period = !since.IsZero() || !until.IsZero()
}

// includes reports whether a line is in the period. A line without a time belongs
// to the one before it, and a time without a year to the nearest year.
func (p *period) includes(at time.Time) bool {
	if !at.IsZero() {
		at = Dated(at, cmp.Or(p.until, p.since).Add(halfYear))
		p.outside = at.Before(p.since) || !p.until.IsZero() && at.After(p.until)
	}
	return !p.outside
}

func yearless(t time.Time) bool { return t.Before(time.Time{}) }

// noteTime extends the log's span to a line. In a log that mixes times with and
// without a year, as k3s's does, it gives the year to those that lack it.
func (r *Reader) noteTime(l *logline.Line) {
	switch last := r.log.Last; {
	case l.At.IsZero():
		return
	case l.At.Unix() < 0 && yearless(last):
		r.passNewYear(l)
	case yearless(l.At) && last.After(time.Time{}):
		l.At = r.days.near(l.At, last)
	case !yearless(l.At) && yearless(last):
		r.adjustEarlierLines(func(t time.Time) time.Time { return Dated(t, l.At.Add(halfYear)) })
	}
	if r.log.Year == 0 && yearless(l.At) {
		r.log.Year = yearIn(l)
	}
	widen(&r.log.First, &r.log.Last, l.At)
}

// passNewYear keeps times without a year in order: the log's last year is the year 0, and earlier lines move before it.
func (r *Reader) passNewYear(l *logline.Line) {
	yearBefore := func(t time.Time) time.Time { return t.AddDate(-1, 0, 0) }
	if !yearless(l.At) { // its zone has moved it into the year 1
		l.At = yearBefore(l.At)
	}
	switch step := YearStep(r.log.Last, l.At); {
	case step < 0:
		l.At = yearBefore(l.At)
	case step > 0 && r.log.First.Year() > -maxYears:
		r.adjustEarlierLines(yearBefore)
		if r.log.Year != 0 {
			r.log.Year++
		}
	}
}

// yearIn finds what the year 0 stands for, from a full date of the line's day in its text.
func yearIn(l *logline.Line) int {
	year, month, day := l.At.Date()
	m, d := byte(month), byte(day)
	const digits = len("2006")
	var text string
	if i := strings.Index(l.Text, string([]byte{'-', '0' + m/10, '0' + m%10, '-', '0' + d/10, '0' + d%10})); i >= digits {
		text = l.Text[i-digits : i]
	} else if _, rest, _ := strings.Cut(l.Text, string([]byte{'0' + d/10, '0' + d%10, '-'})+month.String()[:3]+"-"); len(rest) >= digits {
		text = rest[:digits] // as in the API server's traces
	} else {
		return 0
	}
	t, err := time.Parse("2006", text)
	if err != nil || t.Year()/100 != 20 {
		return 0
	}
	return t.Year() - year
}

func widen(first, last *time.Time, at time.Time) {
	if first.IsZero() || at.Before(*first) {
		*first = at
	}
	if last.IsZero() || at.After(*last) {
		*last = at
	}
}
