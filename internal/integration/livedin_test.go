package integration

import (
	"slices"
	"strings"
	"testing"
)

// TestLivedIn replays captures of lab matrix -captures, from a cluster with chronic trouble in its dev-* namespaces and
// repaired faults in its logs. Those named "healed" were taken within a minute of the cluster's recovery.
func TestLivedIn(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		capture string
		first   expectedProblem // the only problem besides the chronic ones; zero for none
		ended   string          // a check that must be listed as ended
	}{
		{capture: "quota-blocks-pods", first: expectedProblem{Check: "replicaset-failedcreate", Target: "controllers/shop/.*"}},
		{capture: "webhook-no-service", first: expectedProblem{Check: "webhook-backend-missing"}},
		{capture: "etcd-member-down-healed-logs", ended: "apiserver-log-etcd-dial"},
		{capture: "policy-denies-leases-healed-logs", ended: "le-lost"},
		{capture: "node-oom-killed-healed", ended: "host-oom"},
		{capture: "apiserver-down-healed"}, // the run itself lists over a thousand Events several times
	} {
		t.Run(tt.capture, func(t *testing.T) {
			t.Parallel()
			var got struct{ Problems, Ended []verdict }
			judgeRecording(t, "testdata/livedin/"+tt.capture+".tar.gz", &got)
			rest := got.Problems
			if tt.first != (expectedProblem{}) {
				if len(rest) == 0 || !rest[0].matches(tt.first) {
					t.Fatalf("got %v, want %v first", rest, tt.first)
				}
				rest = rest[1:]
			}
			for _, p := range rest {
				if !strings.Contains(p.Target+p.Summary, "dev-") {
					t.Errorf("%s of %s is a problem: %s", p.Check, p.Target, p.Summary)
				}
			}
			if tt.ended != "" && !slices.ContainsFunc(got.Ended, func(p verdict) bool { return p.Check == tt.ended }) {
				t.Errorf("got %v as ended, want %s among them", got.Ended, tt.ended)
			}
		})
	}
}
