package logline

import (
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// ParseTime reads a timestamp in any of the forms that logs and their exports
// use. It returns the zero time if s is none.
func ParseTime(s string) time.Time {
	if t, _, ok := cutTime(s); ok {
		return t
	}
	if t, err := time.Parse("1/2/2006, 3:04:05.999 PM", s); err == nil { // Azure Log Analytics
		return t
	}
	if t, err := time.Parse("Jan 2, 2006 @ 15:04:05.999", s); err == nil { // Kibana
		return t
	}
	return time.Time{}
}

// cutTime removes a timestamp from the start of s. The time is zero if the
// timestamp is well-formed but impossible, or in another language.
func cutTime(s string) (t time.Time, rest string, ok bool) {
	switch {
	case len(s) < 10:
		return t, s, false
	case (s[4] == '-' || s[4] == '/') && s[7] == s[4] && isDigit(s[0]):
		return cutISO(s)
	case s[0] == '1' && (digits(s) >= 10 || s[1] == '.'):
		return cutEpoch(s)
	case s[3] == ' ' && strings.Contains("Mon Tue Wed Thu Fri Sat Sun ", s[:4]): // short-full, dmesg -T
		if hasShape(s[4:], "0000-00-00") {
			t, rest, ok = cutISO(s[4:])
			if zone, after := word(trimLeft(rest)); ok && len(zone) <= 5 && zone == strings.ToUpper(zone) {
				rest = rest[len(rest)-min(len(rest), len(after)+1):]
			}
			return t, rest, ok
		}
		return cutSyslog(s[4:])
	}
	return cutSyslog(s)
}

func cutISO(s string) (time.Time, string, bool) {
	if len(s) < 19 || s[10] != 'T' && s[10] != ' ' || !isClock(s[11:]) {
		return time.Time{}, s, false
	}
	t, rest := cutClock(pair(s)*100+pair(s[2:]), pair(s[5:]), pair(s[8:]), s[11:])
	if rest != "" && rest[0] == 'Z' {
		return t, rest[1:], true
	}
	zone := strings.TrimPrefix(rest, " ")
	if zone != "" && (zone[0] == '+' || zone[0] == '-') && (hasShape(zone[1:], "00:00") || hasShape(zone[1:], "0000")) {
		minutes := strings.TrimPrefix(zone[3:], ":")
		offset := time.Duration(number(zone[1:3])*60+number(minutes[:2])) * time.Minute
		if zone[0] == '+' {
			offset = -offset
		}
		if t.Unix() > 0 {
			t = t.Add(offset)
		}
		rest = minutes[2:]
	}
	return t, strings.TrimPrefix(rest, " UTC"), true
}

// cutClock reads "15:04:05" and an optional fraction. The caller has checked the shape.
func cutClock(year, month, day int, s string) (time.Time, string) {
	h, m, sec, rest := pair(s), pair(s[3:]), pair(s[6:]), s[8:]
	nanos := 0
	if len(rest) > 1 && (rest[0] == '.' || rest[0] == ',') && isDigit(rest[1]) {
		nanos, rest = cutFraction(rest[1:])
	}
	if year > 2200 || month < 1 || month > 12 || day < 1 || day > 31 || h > 23 || m > 59 || sec > 60 {
		return time.Time{}, rest
	}
	if year == 0 { // most lines; time.Date is several times slower
		const yearZero = -62167219200
		return time.Unix(yearZero+int64(((daysBefore[month]+day-1)*24+h)*3600+m*60+sec), int64(nanos)).UTC(), rest
	}
	return time.Date(year, time.Month(month), day, h, m, sec, nanos, time.UTC), rest
}

// daysBefore is by month, in a leap year as the year 0 is.
var daysBefore = [...]int{1: 0, 31, 60, 91, 121, 152, 182, 213, 244, 274, 305, 335}

var nanosPerDigit = [...]int{1e8, 1e7, 1e6, 1e5, 1e4, 1e3, 100, 10, 1}

// cutFraction converts the digits after a decimal point to nanoseconds.
func cutFraction(s string) (nanos int, rest string) {
	i := 0
	for ; i < len(s) && isDigit(s[i]); i++ {
		if i < len(nanosPerDigit) {
			nanos += int(s[i]-'0') * nanosPerDigit[i]
		}
	}
	return nanos, s[i:]
}

// pair reads two digits. Other characters give a number too large for any part of a time.
func pair(s string) int {
	a, b := s[0]-'0', s[1]-'0'
	if a > 9 || b > 9 {
		return 1e4
	}
	return int(a*10 + b)
}

func isClock(s string) bool {
	return len(s) >= 8 && s[2] == ':' && s[5] == ':' && isDigit(s[0]) && isDigit(s[7])
}

func number(s string) int {
	n := 0
	for i := range len(s) {
		n = n*10 + int(s[i]-'0')
	}
	return n
}

// cutEpoch reads Unix time in seconds, milliseconds, microseconds or nanoseconds.
func cutEpoch(s string) (time.Time, string, bool) {
	n := digits(s)
	if n == 1 { // 1.7e+09, as controller-runtime once logged
		w, _ := word(s)
		f, err := strconv.ParseFloat(w, 64)
		return time.UnixMilli(int64(f * 1e3)).UTC(), s[len(w):], err == nil && f > 1e9 && f < 2e9
	}
	if n > 19 || (n-10)%3 != 0 {
		return time.Time{}, s, false
	}
	part, rest := s[10:n], s[n:]
	if hasShape(rest, ".0") {
		end := 1 + digits(rest[1:])
		if n == 10 {
			part = rest[1:end]
		}
		rest = rest[end:]
	}
	nanos, _ := cutFraction(part)
	return time.Unix(int64(number(s[:10])), int64(nanos)).UTC(), rest, true
}

var numberedMonth = lazyregexp.New(`^\d{1,2}[月월]$`)

// cutSyslog reads "Jan _2 15:04:05" with an optional year. journalctl translates
// the month, so any short word is accepted in its place.
func cutSyslog(s string) (time.Time, string, bool) {
	name, rest := word(s[:min(len(s), 11)])
	if len(name) < 3 || len(name) == min(len(s), 11) {
		return time.Time{}, s, false
	}
	rest = trimLeft(s[min(len(s), 11)-len(rest):])
	n := digits(rest)
	if n < 1 || n > 2 || !hasShape(rest[n:], " 00:00:00") {
		return time.Time{}, s, false
	}
	month := 0
	for m := time.January; m <= time.December; m++ {
		if name[0]|0x20 == " jfmamjjasond"[m] && strings.EqualFold(name[:3], m.String()[:3]) {
			month = int(m)
			break
		}
	}
	if month == 0 && numberedMonth().MatchString(name) {
		month = number(name[:digits(name)])
	}
	t, rest := cutClock(0, month, number(rest[:n]), rest[n+1:])
	if hasShape(rest, " 2000]") && !t.IsZero() {
		t, rest = t.AddDate(number(rest[1:5]), 0, 0), rest[5:]
	}
	return t, rest, true
}
