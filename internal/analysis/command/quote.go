package command

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Quote returns s as one shell word.
func Quote(s string) string {
	special := func(r rune) bool {
		return r >= utf8.RuneSelf || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_./:@,=", r)
	}
	if s != "" && s[0] != '=' && !strings.ContainsFunc(s, special) { // zsh expands a leading "="
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// Usable reports whether text from a cluster can be an argument. Quoting does not stop a program from taking a
// leading dash for a flag, or a terminal from acting on a control character.
func Usable(s string) bool { return s != "" && s[0] != '-' && Printable(s) }

// Printable reports whether s is one line without control or invisible characters.
func Printable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}

// inQuotes reports whether the start of a command ends inside quotes, where Quote's own would not protect.
func inQuotes(start string) bool {
	var open byte
	for i := 0; i < len(start); i++ {
		switch c := start[i]; {
		case c == '\\' && open != '\'':
			i++
		case c == open:
			open = 0
		case open == 0 && (c == '\'' || c == '"' || c == '`'):
			open = c
		}
	}
	return open != 0
}
