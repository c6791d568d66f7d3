package sshnode

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/command"
)

const nameHosts = "name the hosts as ssh knows them: --ssh=HOST,USER@HOST"

// An ending is what is known of a session that is over.
type ending struct {
	Exit
	host             string
	stage            stage
	platform, binary string // of the node and of this program
	timedOut         bool
	err              error
}

// refusals are messages of OpenSSH's client, the most telling first. HOST in a hint stands for the destination.
var refusals = []struct {
	says   string
	reason collectors.Reason
	kind   collectors.Kind
	hint   string
}{
	{"has changed and you have requested strict checking", collectors.Unauthorized, "", "find out why the host key changed before you replace it; ssh HOST shows both"},
	{"Host key verification failed", collectors.Unauthorized, "", "log in once to verify and accept the host key: ssh HOST"},
	{"Permission denied", collectors.Unauthorized, "", "ssh HOST must work without a prompt: load your key with ssh-add, or name the user: --ssh=USER@HOST"},
	{"Could not resolve hostname", collectors.Unreachable, collectors.DNSFailure, nameHosts},
	{"Connection refused", collectors.Unreachable, collectors.ConnRefused, "check that sshd runs on HOST, and its port in ~/.ssh/config"},
	{"timed out", collectors.Unreachable, collectors.NoReaction, "check on its console that HOST is up, and whether it needs a jump host in ~/.ssh/config"},
	{"No route to host", collectors.Unreachable, collectors.NoRoute, "check on its console that HOST is up and has its address"},
}

// lost reports whether the exit code is ssh's own, or ssh was killed.
func (f ending) lost() bool { return f.Code == 255 || f.Code < 0 }

// sudoRefused reports whether the exit code is sudo's.
func (f ending) sudoRefused() bool { return f.Code == 1 && refusedBySudo(f.lastWords()) }

func (f ending) lines() []string {
	return slices.DeleteFunc(strings.Split(f.Stderr, "\n"), func(l string) bool {
		return strings.TrimSpace(l) == "" || strings.HasPrefix(l, "ktriage: hint: ")
	})
}

func (f ending) lastWords() string {
	if lines := f.lines(); len(lines) > 0 {
		return lines[len(lines)-1]
	}
	if f.err != nil {
		return f.err.Error()
	}
	return fmt.Sprint("exit code ", f.Code)
}

func (f ending) gapf(r collectors.Reason, detail, hint string) *collectors.Gap {
	hint = strings.NewReplacer("USER@HOST", "USER@HOST", "=HOST", "=HOST", "HOST", command.Quote(f.host)).Replace(hint)
	return collectors.Gapf(r, "ssh %s: %s", f.host, collectors.OneLine(strings.TrimPrefix(strings.TrimSpace(detail), "ssh: "), 300)).With(hint)
}

// gap says why a session failed.
func (f ending) gap() *collectors.Gap {
	lines, last, gap := f.lines(), f.lastWords(), f.gapf
	const install = "install ktriage on HOST"
	switch {
	case f.timedOut && f.stage == connecting:
		return gap(collectors.Timeout, "no shell within "+loginLimit.String(), "check that this works without a prompt: ssh HOST true")
	case f.timedOut && f.stage == copying:
		return gap(collectors.Timeout, "copying ktriage took over "+copyLimit.String(), install)
	case f.timedOut:
		return gap(collectors.Timeout, "logged in, but ktriage did not finish in time", "check the load of HOST")
	case f.stage == connecting:
		for _, r := range refusals {
			if i := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, r.says) }); i >= 0 {
				return gap(r.reason, lines[i], r.hint).Of(r.kind)
			}
		}
		return gap(collectors.Unreachable, last, "check that this works without a prompt: ssh HOST true")
	case f.stage == otherPlatform:
		return gap(collectors.Absent, "it has no ktriage that is recent enough, and this binary is for "+f.binary+", not "+f.platform, install)
	case f.stage == untrusted:
		return gap(collectors.Forbidden, "another user can replace its ktriage, so that is not run as root",
			"on HOST, make ktriage and its directory owned and writable by root only")
	case f.stage == noRoom:
		return gap(collectors.Absent, "it has no ktriage that is recent enough, and its temporary directories are full or noexec", install)
	case f.stage == copying, f.stage == copyFailed:
		return gap(collectors.ServerError, "copy ktriage: "+last, install)
	case f.stage == noSudo, f.sudoRefused():
		return gap(collectors.Forbidden, last, "on HOST, allow sudo without a password, or log in as root")
	case f.lost():
		return gap(collectors.Unreachable, "connection lost: "+last, "check that HOST is up: ssh HOST true")
	case f.err != nil && last != f.err.Error():
		last = f.err.Error() + ": " + last
	}
	return gap(collectors.ServerError, last, "run this on HOST to see why: sudo ktriage doctor")
}

// refusedBySudo leaves out sudo's complaint about a host name that does not resolve, after which it carries on.
func refusedBySudo(line string) bool {
	return !strings.HasPrefix(line, "ktriage: ") && strings.Contains(line, "sudo") && !strings.Contains(line, "unable to resolve host")
}
