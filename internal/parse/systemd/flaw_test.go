package systemd

import (
	"strings"
	"testing"
)

func TestFlaws(t *testing.T) {
	isMissing := func(name string) bool { return strings.Contains(name, "gone") }
	for dropIn, want := range map[string]string{
		"[Service]\nExecStart=/bin/b":                     "a second ExecStart= has no empty ExecStart= before it",
		"[Service]\nExecStart=\nExecStart=/bin/b":         "",
		"[Service]\nType=oneshot\nExecStart=/bin/b":       "",
		"[Service]\nExecStart=\nExecStart=/bin/gone -v":   "ExecStart=/bin/gone does not exist",
		"[Service]\nEnvironmentFile=/etc/gone":            "EnvironmentFile=/etc/gone does not exist",
		"[Service]\nEnvironmentFile=-/etc/gone":           "",
		"[Unit]\nRequires=here.service gone.service":      "Requires=gone.service names no installed unit",
		"[Unit]\nWants=gone.service\nRequires=gone.mount": "",
	} {
		got := ParseUnit("a.service", File{"/a", "[Service]\nExecStart=/bin/a"}, File{"/a.conf", dropIn}).Flaw(isMissing, isMissing)
		if (got == nil) != (want == "") || (got != nil && (got.Text != want || got.File != "/a.conf" || (got.Missing != "") != strings.HasSuffix(want, "does not exist"))) {
			t.Errorf("%q: got %+v, want %q", dropIn, got, want)
		}
	}
}
