package pods

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestUnschedulableNamesItsWorkloadsAndLimit(t *testing.T) {
	for reasons, want := range map[string]struct {
		affected string
		reached  bool
	}{
		"2 Too many pods":                     {"StatefulSet shop/db (Too many pods)", true},
		"1 Too many pods, 2 Insufficient cpu": {"StatefulSet shop/db (insufficient cpu)", false},
	} {
		f := checktest.Findings(t, `base: kubeadm3
base: leaders
-- list kube:/api/v1/pods?fieldSelector=status.phase%3DPending --
metadata: {name: db-0, namespace: shop, creationTimestamp: "2026-01-02T03:00:00Z", ownerReferences: [{kind: StatefulSet, name: db, controller: true}]}
status:
  phase: Pending
  conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: '0/2 nodes are available: `+reasons+`.'}]`, Unschedulable)[0]
		if !slices.Equal(f.Values(healthy.Affected), []string{want.affected}) || setup.ShowsLimit(f, setup.PodsPerNode) != want.reached {
			t.Errorf("%s: got %q, want %+v", reasons, f.Marks, want)
		}
	}
}

func TestASchedulerErrorIsAProblemOfItsOwnWorkload(t *testing.T) {
	pod := func(name, reason, message string) string {
		return `metadata: {name: ` + name + `-0, namespace: shop, creationTimestamp: "2026-01-02T03:00:00Z", ownerReferences: [{kind: StatefulSet, name: ` + name + `, controller: true}]}
status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: ` + reason + `, message: '` + message + `'}]}
`
	}
	findings := checktest.Findings(t, "base: kubeadm3\nbase: leaders\n-- list kube:/api/v1/pods?fieldSelector=status.phase%3DPending --\n"+
		pod("large", "Unschedulable", "0/2 nodes are available: 2 Insufficient cpu.")+"---\n"+
		pod("db", "SchedulerError", `running PreBind plugin "VolumeBinding": binding volumes: context deadline exceeded`), Unschedulable)
	var owners []string
	for _, p := range new(diagnose.Run).Diagnose(findings).Problems {
		owners = append(owners, identity.Of(p.Root).Owner.Name)
	}
	if slices.Sort(owners); !slices.Equal(owners, []string{"db", "large"}) {
		t.Errorf("got problems of %q, want one for each workload", owners)
	}
}
