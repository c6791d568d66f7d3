package sshnode

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
)

// HOST in a hint stands for the destination.
const (
	nameHosts = "name the hosts as ssh knows them: --ssh=HOST,USER@HOST"
	tryByHand = "check that this works without a prompt: ssh HOST true"
)

// An ending is what is known of a session that is over.
type ending struct {
	Exit
	host             destination
	noise            string // the last line that the login printed
	stage            stage
	platform, binary string // of the node and of this program
	timedOut         bool
	err              error
}

// lost reports whether the exit code is ssh's own, or ssh was killed.
func (f ending) lost() bool { return f.Code == 255 || f.Code < 0 }

// sudoRefused reports whether the exit code is sudo's, or the shell's for a missing sudo.
func (f ending) sudoRefused() bool {
	fromKtriage := func(line string) bool { return strings.HasPrefix(line, "ktriage: ") }
	return (f.Code == 1 || f.Code == 127) && f.sudoSaid() != "" && !slices.ContainsFunc(f.lines(), fromKtriage)
}

// sudoSaid leaves out sudo's complaint about a host name that does not resolve, after which it carries on.
func (f ending) sudoSaid() string {
	for _, l := range slices.Backward(f.lines()) {
		if (strings.Contains(l, "sudo") || strings.Contains(l, "is not allowed to execute")) && !strings.Contains(l, "unable to resolve host") {
			return l
		}
	}
	return ""
}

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
	hint = strings.NewReplacer("USER@HOST", "USER@HOST", "=HOST", "=HOST", "ssh HOST", "ssh "+f.host.String(), "HOST", f.host.login).Replace(hint)
	return collectors.Gapf(r, "ssh %s: %s", f.host, collectors.Quotation(redact.Quote(detail))).With(hint)
}

// gap says why a session failed.
func (f ending) gap() *collectors.Gap {
	last, gap := f.lastWords(), f.gapf
	const install = "install ktriage on HOST"
	switch {
	case f.timedOut && f.stage == connecting:
		return gap(collectors.Timeout, "no shell within "+loginLimit.String(), tryByHand)
	case f.timedOut && f.stage == copying:
		return gap(collectors.Timeout, "copying ktriage took over "+copyLimit.String(), install)
	case f.timedOut:
		return gap(collectors.Timeout, "logged in, but ktriage did not finish in time", "check the load of HOST")
	case f.stage == connecting && !errors.Is(f.err, io.EOF):
		return gap(collectors.Unreachable, f.err.Error(), tryByHand)
	case f.stage == connecting && f.lost():
		return f.refusal()
	case f.stage == connecting: // nologin, a forced command or an expired password
		// Standard error may end with a Banner, unless the shell could not run sh or sshd wants a new password.
		if f.Code != 126 && f.Code != 127 && !strings.Contains(last, "Password change required") {
			last = fmt.Sprint("exit code ", f.Code)
		}
		return gap(collectors.Forbidden, "logged in, but got no shell: "+cmp.Or(f.noise, last), "log in as a user who has a shell and sudo: --ssh=USER@HOST")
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
		said := cmp.Or(f.sudoSaid(), last)
		if strings.Contains(said, "you must have a tty") {
			return gap(collectors.Forbidden, said, "on HOST, set !requiretty for this user in sudoers, or log in as root")
		}
		return gap(collectors.Forbidden, said, "on HOST, allow sudo without a password, or log in as root")
	case f.lost():
		return gap(collectors.Unreachable, strings.Join(append([]string{"the connection was lost"}, f.logged()...), ": "), "check that HOST is up: ssh HOST true")
	case f.err != nil && last != f.err.Error():
		last = f.err.Error() + ": " + last
	}
	return gap(collectors.ServerError, last, "run this on HOST to see why: sudo ktriage doctor")
}
