package evidence

import "testing"

func TestOwnOutputIsToldFromLogs(t *testing.T) {
	const (
		failure = "panic: assertion failed: Page expected to be: 7, but self identifies as 0\n"
		report  = "CRITICAL  The Kubernetes API is unavailable\n\nCause     etcd exits.\nEvidence  " + failure + "More: add --full\n"
	)
	for name, test := range map[string]struct {
		text       string
		isEvidence bool
	}{
		"a report with colour and progress": {"ktriage: read 1 file\r\n\x1b[32mOK\x1b[0m  No problems found\r\n\r\nNote      " + failure, false},
		"a page as Markdown":                {"# etcd-log-corrupt\n\n## What it looks at\n" + failure, false},
		"a restore runbook":                 {"# etcd restore runbook\n\n- Snapshot: a.db\n" + failure, false},
		"a report in a ticket":              {"We got this:\n" + report, false},
		"a page in a terminal":              {"$ sudo ktriage explain etcd-log-corrupt\n" + failure, false},
		"a log after a pasted report":       {"We got this:\n" + report + failure, true},
		"a log after the next prompt":       {"$ ktriage version\nv1\n$ crictl logs 4f2a\n" + failure, true},
		"a log in a namespace of that name": {"$ kubectl -n ktriage logs etcd-0\n" + failure, true},
		"a log with padded levels":          {"WARNING  disk is slow\nCRITICAL  giving up\n" + failure, true},
	} {
		hits := 0
		for _, l := range evidence(t, map[string]string{"saved": test.text, "metrics": etcdBody}).logs {
			hits += len(l.Hits)
		}
		if (hits > 0) != test.isEvidence {
			t.Errorf("%s: got %d errors, want any: %t", name, hits, test.isEvidence)
		}
	}
}
