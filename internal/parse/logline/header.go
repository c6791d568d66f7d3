package logline

import (
	"strconv"
	"strings"
)

// header reads the header of a text format, and reports whether s has one.
func (l *Line) header(s string) bool {
	switch s[0] {
	case 'I', 'W', 'E', 'F':
		return l.klog(s) || l.logrusTerminal(s)
	case 'D', 'P', 'T':
		return l.logrusTerminal(s)
	case 't', 'l':
		return l.logfmt(s)
	case '{':
		return l.zap(s)
	case '0', '1': // a selection often misses the first letter
		if hasShape(s, "0000 00:00:00.000000") && l.klog("I"+s) {
			l.Level, l.body = NoLevel, l.body-1
			return true
		}
	case '2':
		return l.capnslog(s)
	}
	return false
}

func levelOfLetter(c byte) Level {
	switch c {
	case 'W':
		return Warning
	case 'E':
		return Error
	case 'F', 'C', 'P':
		return Fatal
	}
	return Info
}

// ParseLevel reads the name of a level in any case.
func ParseLevel(s string) Level {
	if strings.HasPrefix(s, "Level(-") || strings.HasPrefix(s, "LEVEL(-") { // zap's verbose levels
		return Info
	}
	var lower [8]byte
	if len(s) > len(lower) {
		return NoLevel
	}
	for i := range len(s) {
		lower[i] = s[i] | 0x20
	}
	switch string(lower[:len(s)]) {
	case "info", "debug", "debu", "trace", "trac", "notice":
		return Info
	case "warn", "warning":
		return Warning
	case "error", "erro", "err", "dpanic":
		return Error
	case "fatal", "fata", "panic", "pani", "crit", "critical":
		return Fatal
	}
	return NoLevel
}

// klog reads "E0102 15:04:05.000000    1 file.go:12] ".
func (l *Line) klog(s string) bool {
	if len(s) < 14 || s[5] != ' ' || !isDigit(s[1]) || !isClock(s[6:]) {
		return false
	}
	l.Format, l.Level, l.body = Klog, levelOfLetter(s[0]), 14
	if l.At.Unix() <= 0 { // an envelope's time has the year and the zone
		t, _ := cutClock(0, pair(s[1:]), pair(s[3:]), s[6:])
		l.setTime(t)
	}
	if end := strings.IndexByte(s[:min(len(s), 160)], ']'); end > 0 {
		l.body = end + 1
	}
	return true
}

// zap reads the start of etcd's JSON lines. Any other layout takes the slower path of record.
func (l *Line) zap(s string) bool {
	const beforeLevel, beforeTime = `{"level":"`, `","ts":"`
	if len(s) < 48 || s[:len(beforeLevel)] != beforeLevel {
		return false
	}
	end := len(beforeLevel) + len("info")
	if s[end] != '"' {
		end++
	}
	if s[end:end+len(beforeTime)] != beforeTime {
		return false
	}
	t, rest, ok := cutISO(s[end+len(beforeTime):])
	if !ok || !strings.HasPrefix(rest, `","caller":`) {
		return false
	}
	l.Format, l.Level = Zap, levelOfLetter(s[len(beforeLevel)]&^0x20)
	l.setTime(t)
	return true
}

// capnslog reads "2006-01-02 15:04:05.000000 W | ".
func (l *Line) capnslog(s string) bool {
	if len(s) < 24 || s[10] != ' ' {
		return false
	}
	t, rest, ok := cutTime(s)
	if !ok || len(rest) < 5 || rest[2:5] != " | " {
		return false
	}
	l.Format, l.Level, l.body = Capnslog, levelOfLetter(rest[1]), len(s)-len(rest)+5
	l.setTime(t)
	return true
}

// logrusTerminal reads "ERRO[0012] " and "ERRO[2006-01-02T15:04:05Z] ".
func (l *Line) logrusTerminal(s string) bool {
	if len(s) < 10 || s[4] != '[' || ParseLevel(s[:4]) == NoLevel {
		return false
	}
	end := strings.IndexByte(s, ']')
	if end < 5 {
		return false
	}
	l.Format, l.Level, l.body = Logrus, levelOfLetter(s[0]), end+1
	if t, _, ok := cutTime(s[5:end]); ok {
		l.setTime(t)
	}
	return true
}

// logfmt reads `time="…" level=error msg=…`, with time and level in either order.
func (l *Line) logfmt(s string) bool {
	x, rest := *l, s
	x.Level = NoLevel
	for range 3 {
		eq := strings.IndexByte(rest[:min(len(rest), 7)], '=')
		if eq < 0 {
			break
		}
		key := rest[:eq]
		if key != "time" && key != "ts" && key != "level" && key != "caller" {
			break
		}
		value, after := word(rest[eq+1:])
		if strings.HasPrefix(value, `"`) {
			value, after, _ = strings.Cut(rest[eq+2:], `"`)
		}
		if key == "level" {
			x.Level = ParseLevel(value)
		} else if t, _, ok := cutTime(value); ok {
			x.setTime(t)
		}
		rest = trimLeft(after)
	}
	if x.Level == NoLevel {
		return false
	}
	x.Format, x.body = Logrus, len(s)-len(rest)
	*l = x
	return true
}

// relayed returns the line of a child process that k0s logged as its own message.
func (l *Line) relayed(s string) (string, bool) {
	if l.Format != Logrus || !strings.HasPrefix(s[l.body:], `msg="`) {
		return "", false
	}
	s = s[l.body+len("msg="):]
	end := stringEnd(s)
	rest, ok := strings.CutPrefix(s[end:], " component=")
	component, rest := word(rest)
	if !ok || l.Level != Info || rest != "" && !strings.HasPrefix(rest, "stream=") {
		return "", false
	}
	inner, err := strconv.Unquote(s[:end])
	if err != nil {
		return "", false
	}
	l.Format, l.Level, l.body, l.Emitter = Text, NoLevel, 0, component
	return Clean(inner), true
}

// openings are how command-line tools and the Go runtime start an error message.
var openings = []struct {
	prefix string
	level  Level
}{
	{"panic: ", Fatal}, {"fatal error: ", Fatal}, {"runtime: out of memory", Fatal},
	{"error: ", Error}, {"Error: ", Error}, {"Error from server", Error}, {"error execution phase", Error},
	{"Error response from daemon", Error}, {"Unable to connect to the server", Error},
	{"The connection to the server ", Error}, {"x509: ", Error}, {"rpc error: ", Error}, {"curl: (", Error},
	{"[ERROR ", Error}, {"[WARNING ", Warning}, {"Warning: ", Warning},
}

// headerless finds the level of a line that has no header of a known format.
func (l *Line) headerless(s string) {
	if l.Emitter == "kernel" {
		l.Format = Kernel
		return
	}
	for _, o := range openings {
		if s[0] == o.prefix[0] && strings.HasPrefix(s, o.prefix) {
			l.Level = o.level
			return
		}
	}
	// "ERROR\tlogger\tmessage", "[ERROR] message", "[ERROR][7] message"
	w, rest := word(s)
	if file, line, _ := strings.Cut(w, ":"); digits(line) > 0 && line[digits(line):] == "]" && isName(file) {
		l.Format = Klog // log viewers show only "file.go:12] " of the header
		return
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(w, "["), "]")
	name = strings.TrimSuffix(name, ":")
	level := ParseLevel(name)
	if level == NoLevel || rest == "" {
		return
	}
	if column := s[len(w)] == '\t' || rest[0] == ' '; name[1] < 'a' || w[0] == '[' || column && name[0] >= 'a' && w == name {
		l.Level = level
		if !l.At.IsZero() {
			l.Format = Structured
		}
	}
}
