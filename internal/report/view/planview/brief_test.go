package planview

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/remediate"
)

func TestABriefPlanKeepsEachLossAndRisk(t *testing.T) {
	on := func(kind remediate.Kind, name string) remediate.Action {
		return remediate.Action{Kind: kind, Target: collectors.Target{Component: collectors.Etcd, Name: name}}
	}
	p := &remediate.Plan{Notes: []string{"writes that only m1 has are given up"}, Steps: []remediate.Step{
		{Action: on(remediate.DeleteEventKeys, ""), Why: "etcd has 9 Events", Undo: "deleted Events cannot be brought back"},
		{Action: on(remediate.Defragment, "m2"), Effect: "m2 blocks for about 3s", Stall: 3e9},
		{Action: on(remediate.Defragment, "m3"), Effect: "m3 blocks for about 12s; the active scheduler can restart", Stall: 12e9},
		{Action: on(remediate.RemoveMember, "m1"), Why: "its log is lost", Undo: "none: the next steps add it under a new ID"},
		{Action: on(remediate.MoveData, "m1"), Why: "a new member must start without data", Undo: "the old data stays in /var/lib/old"},
		{Action: on(remediate.AddLearner, "m1"), Why: "a learner does not count", Undo: "etcdctl member remove LEARNER_ID"},
	}}
	const want = `- Delete the Events of all namespaces. etcd has 9 Events. Deleted Events cannot be brought back.
- Defragment m2 and m3, one at a time and as followers. Each blocks for up to about 12s. The active scheduler can restart.
- Remove member m1 from the cluster. Its log is lost. This cannot be undone: the next steps add it under a new ID.
- Move the data of m1 aside. The old data stays in /var/lib/old
- Add m1 as a learner.
`
	if actions, notes := Brief(command.Connection{}, p); actions != want || notes != "Writes that only m1 has are given up.\n" {
		t.Errorf("got\n%s%swant\n%s", actions, notes, want)
	}
}
