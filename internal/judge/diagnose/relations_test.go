package diagnose

import "testing"

func TestSlowDisksOfAMajorityExplainAnElection(t *testing.T) {
	const (
		members  = "etcd-wal-fsync-slow /cp-1@cp-1 ok; etcd-wal-fsync-slow /cp-2@cp-2 ok; etcd-wal-fsync-slow /cp-3@cp-3 ok; "
		oneDisk  = members + "etcd-log-slow-fsync /cp-1@cp-1 is=wal-fsync-slow; "
		twoDisks = oneDisk + "etcd-log-slow-fsync /cp-2@cp-2 is=wal-fsync-slow; "
		election = "etcd-no-leader /cp-2@cp-2 most; etcd-no-leader /cp-3@cp-3 most; etcd-log-leader-changed /cp-1@cp-1 is=leader-changes"
	)
	for _, tt := range []struct {
		name, findings string
		isOneProblem   bool
	}{
		{"two of three disks are slow", twoDisks + election, true},
		{"one follower's disk is slow", oneDisk + election, false},
		{"two of five disks are slow", "etcd-quorum-lost ok #voters=5; " + twoDisks + election, false},
		{"a single member has just lost its leader", twoDisks + "etcd-no-leader /cp-3@cp-3 just-began", true},
		{"a single member is cut off", twoDisks + "etcd-no-leader /cp-3@cp-3", false},
	} {
		if got := len(Diagnose(parseAll(t, tt.findings)).Problems); (got == 1) != tt.isOneProblem {
			t.Errorf("%s: got %d problems", tt.name, got)
		}
	}
}
