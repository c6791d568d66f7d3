package redact

import (
	"path"
	"slices"
	"strings"
)

// shortPassword finds the value of the flag s[from:to], which starts with -p, in the commands where that is a password.
func shortPassword(s string, from, to int) span {
	before := lineBefore(s, from, 200)
	words := strings.FieldsFunc(before[strings.LastIndexAny(before, ";|&")+1:], func(r rune) bool { return r <= ' ' || strings.ContainsRune(`"',[\`, r) })
	at, attached := from+len("-p"), to > from+len("-p")
	runs := func(programs ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(programs, path.Base(w)) })
	}
	switch {
	case runs("mysql", "mysqldump", "mysqladmin", "mariadb") && !runs("kubectl", "docker") || runs("mysql") && runs("exec"):
		if breaks(s, at) && quoteLength(s, at) == 0 { // it prompts, and a database follows
			return span{}
		}
	case len(words) > 0 && path.Base(words[len(words)-1]) == "sshpass",
		runs("login") && runs("docker", "podman", "nerdctl", "buildah", "skopeo", "crane", "oras", "helm", "oc", "az"):
		if !attached {
			at = skip(s, at, func(c byte) bool { return isBlank(c) || c == 0 || c == '=' })
		}
	default:
		return span{}
	}
	start, end, _ := valueAt(s, at, false)
	if start >= end || s[start] == '-' || isPlaceholder(s[start:end]) {
		return span{}
	}
	return span{start, end, Password}
}

// inMarkup finds the value of the name s[from:to] as an XML element, or as a parameter of a URL that is itself escaped.
func inMarkup(s string, from, to int, c class) span {
	var start, end int
	switch rest := s[to:min(len(s), to+maxUserinfo)]; {
	case c != password && c != token:
	case hasPrefixFold(rest, "%3D"):
		start = to + len("%3D")
		end = bareEnd(s, start)
		if next := strings.Index(s[start:end], "%26"); next >= 0 {
			end = start + next
		}
	case strings.HasPrefix(rest, ">"):
		start = to + 1
		end = to + closingTag(rest, "<", s[from:to])
	case strings.HasPrefix(strings.TrimLeft(rest, `\`), "u003e"): // as Go writes it in JSON
		start = afterBackslashes(s, to)
		end = to + closingTag(rest, s[to:start-1]+"c", s[from:to])
	}
	if start >= end || isPlaceholder(s[start:end]) || isPath(s[start:end]) {
		return span{}
	}
	if hasSuffixFold(s[from:to], "token") {
		return span{start, end, Token}
	}
	return span{start, end, Password}
}

// closingTag returns where an element's closing tag starts, or 0 if another tag or a line's end comes first.
func closingTag(s, open, name string) int {
	content, tag, _ := strings.Cut(s, open)
	named := strings.Index(tag, name)
	if !strings.HasPrefix(tag, "/") || named < 0 || strings.Contains(content, "\n") || !all(strings.TrimSuffix(tag[1:max(1, named)], ":"), isName) {
		return 0
	}
	return len(content)
}
