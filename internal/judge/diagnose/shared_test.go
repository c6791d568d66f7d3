package diagnose

import "testing"

func TestAProblemNamesWhatItsFailuresShare(t *testing.T) {
	const n1, n2 = "node-notready /n1 silent since=03:00:00 label=pool=a label=zone=b; ", "node-notready /n2 silent label=zone=b "
	for given, want := range map[string]string{
		n1 + n2 + "since=03:00:30": "zone=b",
		n1 + n2 + "since=03:09:00": "",
		n1 + n2:                    "",
		n1 + "node-notready /n2 silent label=zone=c since=03:00:30":                                 "",
		"node-notready node=n1 node=n2 node=n3 label=zone=b since=03:00:00":                         "zone=b",
		"apiserver-restarting /cp-2 since=03:00:00; kcm-restarts /cp-2 since=03:00:20 exitcode=137": "node cp-2",
		"node-notready /n1 silent since=03:00:00; node-lease-stale /n1 since=03:00:00":              "",
	} {
		d := Diagnose(parseAll(t, given))
		if len(d.Problems) != 1 || d.Problems[0].Shared.What != want {
			t.Errorf("%s: got %q, want one problem that shares %q:\n%s", given, d.Problems[0].Shared.What, want, show(d))
		}
	}
}

func TestOneStallOnSeveralMembersIsOneProblem(t *testing.T) {
	const (
		logged  = "etcd-log-slow-fsync /cp-3@cp-3 is=wal-fsync-slow #from=100 #to=110"
		counted = "; etcd-wal-fsync-slow /cp-1@cp-1 ended "
	)
	for _, tt := range []struct {
		name, findings string
		ongoing, ended int
	}{
		{"it has ended on both", logged + " ended" + counted + "#from=102 #to=110", 0, 1},
		{"it lasts on one", logged + counted + "#from=102 #to=105", 1, 0},
		{"two stalls have ended", logged + " ended" + counted + "#from=10 #to=20", 0, 2},
		{"the other stall was earlier", logged + counted + "#from=10 #to=20", 1, 1},
	} {
		if d := Diagnose(parseAll(t, tt.findings)); len(d.Problems) != tt.ongoing || len(d.Ended) != tt.ended {
			t.Errorf("%s: got %d ongoing and %d ended problems, want %d and %d", tt.name, len(d.Problems), len(d.Ended), tt.ongoing, tt.ended)
		}
	}
}
