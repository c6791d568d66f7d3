package diagnose

import "testing"

func TestCountsSinceStartupNeedCurrentEvidence(t *testing.T) {
	const disk = "etcd-wal-fsync-slow /cp-3 write-path #p99=0.6"
	for _, tt := range []struct {
		name, findings, first string
		confidence            Confidence
	}{
		{"the window shows it", disk + "; etcd-apply-slow /cp-2 critical", "etcd-wal-fsync-slow", Confirmed},
		{"only another member is slow now", disk + " since-startup; etcd-apply-slow /cp-2 critical", "etcd-apply-slow", SymptomOnly},
		{"the member is slow now", disk + " since-startup; etcd-apply-slow /cp-3 critical", "etcd-wal-fsync-slow", Likely},
		{"it logs slow fsyncs now", disk + " since-startup; etcd-apply-slow /cp-3 critical; etcd-log-slow-fsync /cp-3@cp-3 is=wal-fsync-slow", "etcd-wal-fsync-slow", Confirmed},
	} {
		p := Diagnose(parseAll(t, tt.findings)).Problems[0]
		if string(p.Root.Check) != tt.first || p.Confidence != tt.confidence {
			t.Errorf("%s: got %s (%s), want %s (%s)", tt.name, p.Root.Check, p.Confidence, tt.first, tt.confidence)
		}
	}
}
