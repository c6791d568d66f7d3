package logline

import (
	"strings"
	"unicode/utf8"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var (
	// CSI and OSC sequences, and character set selection.
	escapeSequence = lazyregexp.New(`\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[()][0-9A-Z]|[=>])`)
	// A colour code whose ESC a clipboard, a pager or rsyslog dropped or spelled out.
	mangledColour = lazyregexp.New(`(?:\x{FFFD}|␛|\^\[|ESC|#033|\\033|\\x1b|\\u001b|\\e)?\[\d{1,3}(?:;\d{1,3})*m`)
)

// Clean removes what terminals, editors and browsers add to text: colour codes,
// byte order marks, NULs, carriage returns and invisible or no-break spaces. The
// result is valid UTF-8.
func Clean(s string) string {
	if !isPrintableASCII(s) {
		if strings.IndexByte(s, 0x1b) >= 0 {
			s = escapeSequence().ReplaceAllString(s, "")
		}
		if !utf8.ValidString(s) {
			s = strings.ToValidUTF8(strings.ReplaceAll(s, "\xa0\xa0", "  "), "?")
		}
		s = strings.Map(cleanRune, s)
	}
	if hasColourReset(s) {
		s = mangledColour().ReplaceAllString(s, "")
	}
	return s
}

// hasColourReset looks for "[0m", which the duration in "[0ms]" is not.
func hasColourReset(s string) bool {
	_, after, ok := strings.Cut(s, "[0m")
	return ok && !strings.HasPrefix(after, "s]")
}

func cleanRune(r rune) rune {
	switch r {
	case 0, '\r', 0x1b, '\ufeff', '\u200b', '\u200e', '\u2060':
		return -1
	case '\u00a0', '\u2002', '\u2003', '\u2007', '\u2009', '\u202f':
		return ' '
	}
	return r
}

// isPrintableASCII tests eight bytes at a time.
func isPrintableASCII(s string) bool {
	for ; len(s) >= 8; s = s[8:] {
		w := uint64(s[0]) | uint64(s[1])<<8 | uint64(s[2])<<16 | uint64(s[3])<<24 |
			uint64(s[4])<<32 | uint64(s[5])<<40 | uint64(s[6])<<48 | uint64(s[7])<<56
		if (w|(w-0x2020202020202020))&0x8080808080808080 != 0 {
			break
		}
	}
	for i := range len(s) {
		if c := s[i]; c-' ' >= 0x60 && c != '\t' {
			return false
		}
	}
	return true
}
