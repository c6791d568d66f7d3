package content

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

const (
	serviceSection = "[Service]"
	execStart      = "ExecStart"
	environment    = "Environment"
)

// A span is the offsets of a part of a text.
type span struct{ from, to int }

// A statement is an assignment in a unit file or an environment file. A backslash can continue it on the next line.
type statement struct {
	section, key string
	lines        span // with the last line ending
	body         span // from the key to the end of the value
	value        int  // the offset after the equals sign
}

// statementsIn splits a text as package systemd does, but keeps the positions.
func statementsIn(text string) (all []statement) {
	section, offset, continues := "", 0, false
	for line := range strings.Lines(text) {
		from, trimmed := offset, strings.TrimSpace(line)
		offset += len(line)
		end := from + len(strings.TrimRight(line, " \t\r\n"))
		switch key, _, isAssignment := strings.Cut(line, "="); {
		case strings.IndexAny(trimmed, "#;") == 0:
			continue
		case continues && trimmed != "":
			all[len(all)-1].lines.to, all[len(all)-1].body.to = offset, end
		case strings.HasPrefix(trimmed, "["):
			section = trimmed
			continue
		case isAssignment:
			all = append(all, statement{section, strings.TrimSpace(key), span{from, offset}, span{end - len(trimmed), end}, from + len(key) + 1})
		default:
			continues = false
			continue
		}
		continues = strings.HasSuffix(trimmed, `\`)
	}
	return all
}

// A place is where a file assigns a setting: a whole statement, or a word of its value.
type place struct {
	file   string
	inUnit bool // otherwise the file is an environment file
	statement
	span
}

// places returns the statements that apply to the service, the one with the highest precedence last.
func (s Service) places() (all []place) {
	for _, file := range s.unitFiles() {
		for _, st := range statementsIn(s.text(file)) {
			if st.section == serviceSection {
				all = append(all, place{file, true, st, st.body})
			}
		}
	}
	for _, file := range s.Resolve().EnvironmentFiles {
		for _, st := range statementsIn(s.text(file)) {
			all = append(all, place{file, false, st, st.body})
		}
	}
	return all
}

func (s Service) replace(p place, word string) Service {
	text := s.text(p.file)
	return s.with(p.file, []byte(text[:p.from]+word+text[p.to:]))
}

var (
	trailingSpace = lazyregexp.New(`(\s|\\\r?\n)+$`)
	leadingSpace  = lazyregexp.New(`^(\s|\\\r?\n)+`)
	emptyVariable = lazyregexp.New(`(^|\s+)("\w+="|'\w+='|\w+=(""|'')?)(\s|$)`)
)

// cut removes a statement, or a word with the space beside it. It leaves no empty variable in a unit, where that would
// hide an earlier value, and no empty Environment=, which would reset all variables.
func (s Service) cut(p place) Service {
	text := s.text(p.file)
	withoutStatement := s.with(p.file, []byte(text[:p.lines.from]+text[p.lines.to:]))
	if p.span == p.body {
		return withoutStatement
	}
	head, tail := text[p.value:p.from], text[p.to:p.body.to]
	value := trailingSpace().ReplaceAllString(head, "") + tail
	if !trailingSpace().MatchString(head) {
		value = head + leadingSpace().ReplaceAllString(tail, "")
	}
	if p.inUnit && p.key == environment {
		if value = strings.TrimSpace(emptyVariable().ReplaceAllString(value, "$4")); value == "" {
			return withoutStatement
		}
	}
	return s.with(p.file, []byte(text[:p.value]+value+text[p.body.to:]))
}
