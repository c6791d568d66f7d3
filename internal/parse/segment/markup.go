package segment

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// unquote removes the "> " of e-mail and Markdown, at any depth.
func unquote(s string) (rest string, quoted bool) {
	for {
		after, ok := strings.CutPrefix(s[indentOf(s):], ">")
		if !ok {
			return s, quoted
		}
		s, quoted = strings.TrimPrefix(after, " "), true
	}
}

var fence = lazyregexp.New("^(?:(?:```+|~~~+)(?: ?[\\w-]+\\s*$)?" +
	`|\{(?:code|noformat|quote)(?::[^}" ]*)?\}|\[/?code\]|<summary>.*</summary>|</?(?:details|pre|code|p)>)+`)

// cutMarkup removes the code fences of Markdown, Jira and HTML, which may share a
// line with the code, and reports whether the line starts with one.
func cutMarkup(s string) (rest string, fenced bool) {
	body := s[indentOf(s):]
	if len(body) < 3 {
		return s, false
	}
	switch c := body[0]; {
	case c == '`' || c == '~' || c == '<' || c == '{' && body[1] != '"' || c == '[' && (body[1] == 'c' || body[1] == '/'):
		if n := len(fence().FindString(body)); n > 0 {
			s, fenced = body[n:], true
		} else if c == '`' && !strings.Contains(strings.Trim(body, "`: "), "`") {
			s = strings.TrimRight(body[1:], "`: ")
		}
	}
	return trimClosingFence(s), fenced
}

func trimClosingFence(s string) string {
	return strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(s, "```"), "{code}"), "</pre>"), "</code>")
}

// isElision reports whether a line stands for lines that somebody left out.
func isElision(s string) bool {
	if s == "" || strings.IndexByte(".[(<\xe2", s[0]) < 0 {
		return false
	}
	word := strings.Trim(s, "[]()<>.… ")
	return word == "snip" || word == "truncated" || word == "omitted" || word == "" && strings.ContainsAny(s, ".…")
}
