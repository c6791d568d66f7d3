package sshnode

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func FuzzDestination(f *testing.F) {
	fuzzseed.Add(f)
	f.Add("ssh://ops@cp-1.example.org:2222")
	f.Add("[2001:db8::1]")
	f.Fuzz(func(t *testing.T, host string) {
		d, ok := parse(host)
		if ok && (strings.HasPrefix(d.login, "-") || strings.ContainsAny(d.login+d.port, " \t\n'\"`$;&|<>()*?%\\")) {
			t.Errorf("%q is accepted as %q, which ssh or a shell would interpret", host, d)
		}
	})
}
