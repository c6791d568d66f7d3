package judge

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/impact"
)

func TestAFaultOnEverySchedulableNodeIsCritical(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	cp := []string{"cp-1"}
	for _, tt := range []struct {
		name    string
		nodes   cluster.Nodes
		failing []string
		ago     time.Duration
		want    checks.Status
	}{
		{"the only node", cluster.Nodes{Count: 1, ControlPlane: cp, Open: cp}, cp, time.Second, checks.Critical},
		{"the only node, which is tainted", cluster.Nodes{Count: 1, ControlPlane: cp}, cp, time.Second, checks.Critical},
		{"both workers", cluster.Nodes{Count: 3, ControlPlane: cp}, []string{"w-1", "w-2"}, time.Second, checks.Critical},
		{"one worker and a tainted node", cluster.Nodes{Count: 3, ControlPlane: cp}, []string{"w-1", "cp-1"}, time.Second, checks.Warning},
		{"an old message", cluster.Nodes{Count: 1, ControlPlane: cp, Open: cp}, cp, time.Hour, checks.Warning},
		{"an unknown number of nodes", cluster.Nodes{}, cp, time.Second, checks.Warning},
	} {
		var all []*checks.Finding
		for _, node := range tt.failing {
			f := completed(measured("pull", collectors.Nodes, node, c.ImageUnavailable).On(c.Kubelet, node).Flag(impact.NoSandboxes))[0]
			f.Observation.Logged, f.Observation.Course.Last = true, now.Add(-tt.ago)
			all = append(all, &f)
		}
		if stopOnAllNodes(all, tt.nodes, now); all[0].Status != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, all[0].Status, tt.want)
		}
	}
}

func TestALostKubeletIsCriticalIfNoOtherNodeTakesPods(t *testing.T) {
	for count, want := range map[int]checks.Status{1: checks.Critical, 3: checks.Warning} {
		f := completed(measured("register", collectors.Nodes, "cp-1", c.NodeNotRegistered).On(c.Kubelet, "cp-1"))[0]
		if stopOnAllNodes([]*checks.Finding{&f}, cluster.Nodes{Count: count, ControlPlane: []string{"cp-1"}}, time.Time{}); f.Status != want {
			t.Errorf("with %d nodes: got %s, want %s", count, f.Status, want)
		}
	}
}
