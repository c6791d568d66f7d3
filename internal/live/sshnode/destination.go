package sshnode

import (
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A destination is a host in the form that every ssh understands. ssh itself takes HOST:PORT and [ADDRESS] for names,
// and rejects an IPv6 address in a URI.
type destination struct {
	login string // [USER@]HOST
	port  string // empty for the configured one
}

var (
	userName = lazyregexp.New(`^([A-Za-z0-9_][A-Za-z0-9_.@-]*@)?$`)
	hostName = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9_.-]*$`)
)

// Valid reports whether a host has the form [ssh://][USER@]HOST[:PORT], and is safe to give to ssh. Its configuration
// can put one into a shell command, as %h in ProxyCommand.
func Valid(host string) bool {
	_, ok := parse(host)
	return ok
}

func parse(s string) (d destination, ok bool) {
	s = strings.TrimPrefix(s, "ssh://")
	at := strings.LastIndex(s, "@") + 1
	user, host := s[:at], s[at:]
	if h, port, err := net.SplitHostPort(host); err == nil {
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
			return d, false
		}
		host, d.port = h, port
	} else if strings.HasPrefix(host, "[") && strings.HasSuffix(host, "]") {
		host = host[1 : len(host)-1]
	}
	d.login = user + host
	ip, err := netip.ParseAddr(host)
	return d, userName().MatchString(user) && (hostName().MatchString(host) || err == nil && ip.Zone() == "")
}

func (d destination) flags() []string {
	if d.port == "" {
		return nil
	}
	return []string{"-p", d.port}
}

// String returns the words that follow "ssh" on a command line. None needs quotes.
func (d destination) String() string { return strings.Join(append(d.flags(), d.login), " ") }
