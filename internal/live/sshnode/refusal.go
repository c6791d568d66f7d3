package sshnode

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
)

// proxyEnded is all that ssh says when its ProxyJump or ProxyCommand ends.
const proxyEnded = " by UNKNOWN port 65535"

// refusals are messages of OpenSSH's client, the most telling first.
var refusals = []struct {
	says   []string
	reason collectors.Reason
	kind   collectors.Kind
	hint   string
}{
	{[]string{"has changed and you have requested strict checking"}, collectors.Unauthorized, "",
		"find out why the host key changed before you replace it; ssh HOST shows both"},
	{[]string{"Host key verification failed"}, collectors.Unauthorized, "", "log in once to verify and accept the host key: ssh HOST"},
	{[]string{": Permission denied (", "Too many authentication failures"}, collectors.Unauthorized, "",
		"ssh HOST must work without a prompt: load your key with ssh-add, or name the user: --ssh=USER@HOST"},
	{[]string{"Could not resolve hostname"}, collectors.Unreachable, collectors.DNSFailure, nameHosts},
	// The jump host's resolver or kernel words the rest of the first. A master connection to it keeps that to itself.
	{[]string{": open failed: ", "Stdio forwarding request failed"}, collectors.Unreachable, collectors.GatewayError,
		"check that the jump host can resolve and reach HOST, or " + nameHosts},
	{[]string{": Connection refused"}, collectors.Unreachable, collectors.ConnRefused, "check that sshd runs on HOST, and its port in ~/.ssh/config"},
	{[]string{": Connection timed out", ": Operation timed out", "timed out during banner exchange"}, collectors.Unreachable, collectors.NoReaction,
		"check on its console that HOST is up, and its jump host in ~/.ssh/config"},
	{[]string{"No route to host"}, collectors.Unreachable, collectors.NoRoute, "check on its console that HOST is up and has its address"},
	{[]string{"Connection closed by", "Connection reset by"}, collectors.Unreachable, collectors.ConnClosed,
		"sshd drops logins beyond its MaxStartups; " + tryByHand},
}

// TryAddress reports whether a host that failed by its name might be reached by its address.
// A ProxyCommand such as nc just closes the connection.
func TryAddress(gap *collectors.Gap) bool {
	return gap != nil && slices.Contains([]collectors.Kind{collectors.DNSFailure, collectors.GatewayError, collectors.ConnClosed}, gap.Kind)
}

// logged returns ssh's own messages. It ends them with CR LF, unlike a jump host's Banner or a program's output.
func (f ending) logged() (lines []string) {
	for _, l := range f.lines() {
		if l, ok := strings.CutSuffix(l, "\r"); ok {
			lines = append(lines, strings.TrimPrefix(l, "ssh: "))
		}
	}
	return lines
}

// refusal says why ssh did not log in.
func (f ending) refusal() *collectors.Gap {
	all := f.logged()
	proxied := slices.ContainsFunc(all, func(l string) bool { return strings.Contains(l, proxyEnded) })
	lines := slices.DeleteFunc(all, func(l string) bool { return strings.Contains(l, proxyEnded) })
	for _, r := range refusals {
		for _, l := range slices.Backward(lines) {
			switch {
			case !slices.ContainsFunc(r.says, func(s string) bool { return strings.Contains(l, s) }):
			case !proxied || r.kind == collectors.ConnClosed:
				return f.gapf(r.reason, l, r.hint).Of(r.kind)
			case r.kind == collectors.GatewayError:
				return f.gapf(r.reason, "jump host: "+l, r.hint).Of(r.kind)
			default: // the login to the jump host failed
				return f.gapf(r.reason, "jump host: "+l, "check the jump host in ~/.ssh/config; "+tryByHand).Of(r.kind)
			}
		}
	}
	if proxied {
		return f.gapf(collectors.Unreachable, "the jump host or ProxyCommand closed the connection", tryByHand).Of(collectors.ConnClosed)
	}
	if len(lines) > 0 {
		return f.gapf(collectors.Unreachable, lines[len(lines)-1], tryByHand)
	}
	return f.gapf(collectors.Unreachable, f.lastWords(), tryByHand)
}
