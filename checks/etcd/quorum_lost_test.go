package etcd

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
)

// twoSurvivors has five members, of which cp-1 and cp-2 run without a leader.
func twoSurvivors(raftIndexes [2]int) string {
	var members []string
	for n := 1; n <= 5; n++ {
		members = append(members, fmt.Sprintf(
			`{"ID":%[1]d,"name":"cp-%[1]d","peerURLs":["https://10.0.0.1%[1]d:2380"],"clientURLs":["https://10.0.0.1%[1]d:2379"]}`, n))
	}
	script := "base: kubeadm3\n"
	for i, index := range raftIndexes {
		script += fmt.Sprintf(`-- call etcd://10.0.0.1%[1]d:2379/member/list --
{"header":{"cluster_id":7,"member_id":%[1]d},"members":[%[2]s]}
-- call etcd://10.0.0.1%[1]d:2379/maintenance/status --
{"header":{"cluster_id":7,"member_id":%[1]d,"revision":%[3]d},"version":"3.6.8","raftIndex":%[3]d,"raftAppliedIndex":%[3]d,"errors":["etcdserver: no leader"]}
-- call etcd://10.0.0.1%[1]d:2379/kv/range?key=health --
gap: timeout: connected, but no answer within 5s
`, i+1, strings.Join(members, ","), index)
	}
	for n := 3; n <= 5; n++ {
		for _, call := range []string{"member/list", "maintenance/status", "kv/range?key=health"} {
			script += fmt.Sprintf("-- call etcd://10.0.0.1%d:2379/%s --\ngap: unreachable: connection refused\n", n, call)
		}
	}
	return script
}

func TestTheNewestSurvivorIsSaved(t *testing.T) {
	for want, raftIndexes := range map[string][2]int{"cp-1": {2040, 2000}, "cp-2": {2000, 2040}} {
		f := checktest.Findings(t, twoSurvivors(raftIndexes), QuorumLost)[0]
		i := slices.IndexFunc(f.Remedies, func(r checks.Remedy) bool { return r.Command == "{restore-survivor cp-1,cp-2}" })
		if i < 0 {
			t.Fatalf("got %q with the remedies %+v, want a restore of both survivors", f.Summary, f.Remedies)
		}
		if got := f.Remedies[i].On; got != want {
			t.Errorf("Raft indexes %v: got the data of %s, want that of %s", raftIndexes, got, want)
		}
	}
}
