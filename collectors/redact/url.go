package redact

import (
	"slices"
	"strings"
)

// maxUserinfo bounds the search for the "@" of a URL, and for the start of a DSN.
const maxUserinfo = 2000

// inURL finds the credential in scheme://user:password@host, given the index of the first
// colon. A password may hold unescaped characters: that is when an error quotes the URL.
func inURL(s string, colon int) span {
	from := colon + len("://")
	if !strings.HasPrefix(s[colon:], "://") {
		if from = colon + len(`:\/\/`); !strings.HasPrefix(s[colon:], `:\/\/`) {
			return span{}
		}
	}
	rest := s[from:min(len(s), from+maxUserinfo)]
	end := 0
	for !breaks(rest, end) {
		end++
	}
	rest = rest[:end]
	at, n := strings.IndexByte(rest, '@'), strings.IndexAny(rest, ":/?[,")
	switch {
	case at < 0 || isDigest(rest[at+1:]):
		return span{}
	case n < 0 || n > at:
		if isTokenUser(s[:colon], rest[:at]) {
			return span{from, from + at, Token}
		}
		// The user may be an e-mail address.
		if n < 0 || rest[n] != ':' || !strings.Contains(rest[n:], "@") {
			return span{}
		}
		at = n + strings.IndexByte(rest[n:], '@')
	case rest[n] != ':':
		return span{}
	}
	// Only a database's URL has no "@" in its path.
	database := !strings.ContainsAny(rest[:at], "?,") && slices.ContainsFunc([]string{"postgres", "sql", "redis", "mongodb"}, func(scheme string) bool {
		return hasSuffixFold(s[:colon], scheme)
	})
	if port := skip(rest, n+1, isDigit); !database && port > n+1 && port <= n+6 && strings.IndexByte("/?,;)", rest[port]) >= 0 {
		return span{}
	}
	// An "@" and a "/" in the password make its end look like a host and a path.
	if last := strings.LastIndexByte(rest, '@'); !strings.Contains(rest[at:last], "://") && !isDigest(rest[last+1:]) && !strings.Contains(rest[at:last], "?") {
		at = last
	}
	host := rest[at:]
	if i := strings.IndexAny(host, "/?,"); i >= 0 {
		host = host[:i]
	}
	to := from + at + strings.LastIndexByte(host, '@')
	if isTokenUser(s[:colon], rest[:n]) { // as in https://TOKEN:x-oauth-basic@github.com
		return span{from, to, Token}
	}
	return userPassword(s, from+n+1, to)
}

// isTokenUser reports whether the user in a URL is a token. The text before it ends with the URL's scheme.
// A short one, or one with hyphens and underscores, is a token only in HTTPS, with a capital and a digit.
func isTokenUser(before, user string) bool {
	if strings.HasSuffix(before, "pod+https") || strings.HasSuffix(before, "pod+http") { // the user is a node
		return false
	}
	isMixed := strings.HasSuffix(before, "https") && some(user, isUpper) && some(user, isDigit)
	return (len(user) >= 20 && all(user, isAlnum) && looksGenerated(user)) || (len(user) >= 16 && isMixed && all(user, isBase64URL))
}

// inDSN finds the password in user:password@tcp(host) and user:password@host:port,
// given the index of the "@".
func inDSN(s string, at int) span {
	host := skip(s, at+1, isName)
	protocol := s[at+1 : host]
	switch {
	case byteAt(s, host) == '(' && (protocol == "" || protocol == "unix" || strings.HasPrefix(protocol, "tcp")):
	case byteAt(s, host) == ':' && isDigit(byteAt(s, host+1)) && protocol != "" && !isDigest(s[at+1:]):
	default:
		return span{}
	}
	from := at
	for from > at-maxUserinfo && !breaks(s, from-1) {
		from--
	}
	colon := strings.IndexByte(s[from:at], ':')
	if colon < 0 || strings.Contains(s[from:at], "://") || strings.Contains(s[from:at], `:\/`) {
		return span{}
	}
	return userPassword(s, from+colon+1, at)
}

func userPassword(s string, from, to int) span {
	if from == to || isPlaceholder(s[from:to]) || s[to-1] == '\\' {
		return span{}
	}
	return span{from, to, Password}
}

func isDigest(s string) bool {
	return strings.HasPrefix(s, "sha256:") || strings.HasPrefix(s, "sha512:")
}
