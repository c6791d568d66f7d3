package logsort

import (
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A timeKind says what a line's time can be compared with.
type timeKind uint8

const (
	noTime   timeKind = iota
	local             // klog's and syslog's, without a year or a zone
	absolute          // with both
)

// A stamp is a line's time as it was written.
type stamp struct {
	micros int64
	kind   timeKind
	syslog bool
}

// A clock puts the times of one log on one scale: that of the kind that most of its first lines have.
type clock struct {
	scale    timeKind
	zone     time.Duration // of the local times
	zoned    bool          // the zone is known
	previous stamp         // of the last line that has a time
	last     int64         // that time on the scale
}

// read returns a line's time, and learns the zone from it.
func (c *clock) read(l *logline.Line) stamp {
	if l.At.IsZero() {
		return stamp{}
	}
	s := stamp{l.At.UnixMicro(), absolute, l.Syslog}
	if l.At.Before(time.Time{}) {
		s.kind, s.micros = local, s.micros+l.Zone.Microseconds()
	}
	switch {
	case l.Zone != 0:
		c.zone, c.zoned = l.Zone, true
	case c.zoned:
	case s.kind == absolute && l.Syslog: // its envelope agrees with it
		c.zoned = true
	case s.kind == local && c.previous.kind == absolute:
		c.zone, c.zoned = logline.ZoneBetween(l.At, utc(c.previous.micros))
	case s.kind == absolute && c.previous.kind == local:
		c.zone, c.zoned = logline.ZoneBetween(utc(c.previous.micros), l.At)
	}
	c.previous = s
	return s
}

func utc(micros int64) time.Time { return time.UnixMicro(micros).UTC() }

// align sets the time in the entries' keys. While the zone is unknown, a time of the other kind is no time:
// guessing could move a crash hours into the past.
func (c *clock) align(entries []entry) {
	if c.scale == noTime {
		c.chooseScale(entries)
	}
	for i := range entries {
		e := &entries[i]
		switch {
		case e.kind == noTime, e.kind != c.scale && !c.zoned:
			e.at = undated
			continue
		case e.kind == absolute && c.scale == absolute:
			e.at = e.micros
		case e.kind == absolute:
			e.at = c.inNearbyYear(e.micros + c.zone.Microseconds())
		case c.scale == absolute:
			e.at = c.inNearbyYear(e.micros) - c.zone.Microseconds()
		default:
			e.at = c.inNearbyYear(e.micros)
		}
		c.last = e.at
	}
}

func (c *clock) chooseScale(entries []entry) {
	var count, first [absolute + 1]int64
	for i := range entries {
		kind := entries[i].kind
		if count[kind]++; count[kind] == 1 {
			first[kind] = entries[i].micros
		}
	}
	switch {
	case count[local] > count[absolute]:
		c.scale = local
	case count[absolute] > 0:
		c.scale = absolute
	}
	c.last = first[c.scale]
}

// inNearbyYear moves a time into the year of the last one, or across a New Year from it.
func (c *clock) inNearbyYear(micros int64) int64 {
	const nineMonths = 273 * 24 * hour // as in logs.YearStep, which dates the sorted lines
	if abs(micros-c.last) < 24*hour {
		return micros
	}
	t := utc(micros)
	years := utc(c.last).Year() - t.Year()
	moved := t.AddDate(years, 0, 0).UnixMicro()
	switch step := moved - c.last; {
	case step < -nineMonths:
		return t.AddDate(years+1, 0, 0).UnixMicro()
	case step > nineMonths:
		return t.AddDate(years-1, 0, 0).UnixMicro()
	}
	return moved
}

func abs(n int64) int64 { return max(n, -n) }

// stepBetween subtracts two times at the precision of the coarser: syslog has whole seconds, and the program's own time does not.
func stepBetween(from, to int64) int64 {
	if from%second == 0 || to%second == 0 {
		floor := func(t int64) int64 { return t - (t%second+second)%second }
		return floor(to) - floor(from)
	}
	return to - from
}

// undateOtherZones keeps in place the lines that a log relays from a process in another time zone:
// they are whole hours away, and the log then goes on where it was.
func undateOtherZones(entries []entry) {
	const widestZone = 14 * hour
	previous := int64(undated)
	for i := range entries {
		at := entries[i].at
		if at == undated {
			continue
		}
		if jump := abs(at-previous) + minute; previous != undated && jump >= hour && jump <= widestZone+2*minute && jump%hour <= 2*minute {
			end := i
			for end < len(entries) && (entries[end].at == undated || abs(entries[end].at-at) <= minute) {
				end++
			}
			if end < len(entries) && abs(entries[end].at-previous) <= minute && stepBetween(previous, entries[end].at) >= 0 {
				for j := i; j < end; j++ {
					entries[j].at = undated
				}
				continue
			}
		}
		previous = at
	}
}
