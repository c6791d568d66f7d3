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
