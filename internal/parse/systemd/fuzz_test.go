package systemd

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func FuzzUnit(f *testing.F) {
	fuzzseed.Add(f)
	f.Add("[Unit]\nRequires=a.service\n[Service]\nEnvironment=\"A=1 2\" B=%H\nEnvironmentFile=-/env\nExecStart=-/bin/etcd $A \\\n --name=${B}\n", "[Service]\nExecStart=\nExecStart=@/bin/x y", "C='3'\n")
	f.Fuzz(func(t *testing.T, unit, dropIn, environment string) {
		u := ParseUnit("etcd.service", File{"/unit", unit}, File{"/drop-in", dropIn})
		isMissing := func(string) bool { return true }
		u.Flaw(isMissing, isMissing)
		for _, d := range u.Directives() {
			if d.File != "/unit" && d.File != "/drop-in" {
				t.Errorf("%+v is from neither file", d)
			}
		}
		s := u.Resolve("cp-1", func(string) ([]byte, error) { return []byte(environment), nil })
		for i := 1; i < len(s.Variables); i++ {
			if s.Variables[i-1].Name >= s.Variables[i].Name {
				t.Errorf("the variables are not distinct and sorted: %+v", s.Variables)
			}
		}
	})
}

func FuzzJournal(f *testing.F) {
	fuzzseed.Add(f)
	f.Add("Started etcd.service - etcd.\nbad flag\netcd.service: Main process exited, code=exited, status=1/FAILURE\nStopped etcd.service - etcd.")
	f.Fuzz(func(t *testing.T, journal string) {
		for _, line := range LastAttempt("etcd.service", strings.Split(journal, "\n")).Output {
			if !strings.Contains(journal, line) {
				t.Errorf("the journal lacks the output %q", line)
			}
		}
	})
}
