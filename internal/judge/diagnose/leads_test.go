package diagnose

import (
	"slices"
	"testing"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

func TestFollowLeads(t *testing.T) {
	findings := parseAll(t, "etcd-wal-fsync-slow /cp-1; etcd-wal-fsync-slow /cp-2; etcd-peer-rtt-high /cp-3")
	for name, tt := range map[string]struct {
		leads []Lead
		want  []int
	}{
		"the first group is taken whole":      {[]Lead{{Finding: 0}, {Finding: 1}, {Finding: 2, Group: 1}}, []int{0, 1}},
		"but for a member that is too fast":   {[]Lead{{0, 0, 0.01, 1}, {1, 0, 0.5, 1}, {Finding: 2, Group: 1}}, []int{1}},
		"a group that is too small yields":    {[]Lead{{0, 0, 0.01, 1}, {Finding: 2, Group: 1}}, []int{2}},
		"an unreported delay blames no other": {[]Lead{{NoFinding, 0, 0.5, 1}, {Finding: 2, Group: 1}}, nil},
		"nothing is large enough":             {[]Lead{{0, 0, 0.01, 1}}, nil},
	} {
		var got []int
		for _, l := range FollowLeads(findings, collectors.Target{Component: collectors.APIServer}, tt.leads) {
			got = append(got, l.Finding)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}

func TestAnOutweighedDelayIsARivalForTheSlowRequests(t *testing.T) {
	all := parseAll(t, "etcd-defrag-inflight /cp-1 bottleneck; apiserver-latency-rise /cp-1; etcd-wal-fsync-slow /cp-2")
	revise.Outweigh(&all[2], "it is small")
	all[2].Observation.State = c.Unobserved
	rivals := Diagnose(all).Problems[0].Rivals
	if len(rivals) != 1 || rivals[0].Check != all[2].Check || rivals[0].For.Check != all[1].Check || rivals[0].Lost != TooSmall {
		t.Errorf("got %+v, want the disk to lose on size as the cause of the slow requests", rivals)
	}
}
