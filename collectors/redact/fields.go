package redact

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var (
	// bgpPeers matches the name of kube-vip's variable or flag.
	bgpPeers = lazyregexp.New(`(?i)bgp[_-]?peers`)
	// postgresLogin matches what precedes the password in a line of .pgpass, from the port on.
	postgresLogin = lazyregexp.New(`^:[56]43\d:[\w*-]+:[\w*.@-]+:`)
)

// inAddressFields finds the password in a record that starts with a host and a number, given the index of the colon between them.
// Such records are a BGP peer's HOST:AS:PASSWORD:MULTIHOP, and PostgreSQL's HOST:PORT:DATABASE:USER:PASSWORD.
func inAddressFields(s string, colon int, host string) span {
	s = s[:min(len(s), colon+maxUserinfo)]
	afterNumber := skip(s, colon+1, isDigit)
	if afterNumber == colon+1 || byteAt(s, afterNumber) != ':' || breaks(s, afterNumber+1) {
		return span{}
	}
	isHost := byteAt(s, colon-1) == ']' || host == "localhost" || strings.Contains(host, ".") // not a part of a time or an IPv6 address
	if !isHost {
		return span{}
	}
	if login := postgresLogin().FindString(s[colon:]); login != "" {
		return userPassword(s, colon+len(login), bareEnd(s, colon+len(login)))
	}
	from := afterNumber + 1
	to := bareEnd(s, from)
	if n := strings.IndexAny(s[from:to], ":,"); n >= 0 {
		to = from + n
	}
	hasMultihop := strings.HasPrefix(s[to:], ":true") || strings.HasPrefix(s[to:], ":false")
	if hasMultihop || bgpPeers().MatchString(s[max(0, colon-500):colon]) {
		return userPassword(s, from, to)
	}
	return span{}
}
