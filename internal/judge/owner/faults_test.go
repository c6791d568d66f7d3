package owner

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestABackendThatHangsIsRestartedOnlyOnce(t *testing.T) {
	for followsRestart, want := range map[bool]Defect{false: Hangs, true: NoDefect} {
		x := examined{duty: serving, isSilent: true}
		x.Pod = &operator.Pod{State: operator.Ready, IsReady: true, FollowsRestart: followsRestart}
		if f, found := x.isStuck(); !found || f.defect != want {
			t.Errorf("after a restart: %v: got %+v, want the defect %v", followsRestart, f, want)
		}
	}
}

func TestANotReadyNodeExplainsTheBackendOnIt(t *testing.T) {
	finding := func(component collectors.Component, name string, kind c.Kind) checks.Finding {
		f := checks.Finding{Check: checks.ID(kind), Status: checks.Critical, Target: collectors.Target{Component: component, Name: name}}
		f.Observation.Kind = kind
		return f
	}
	for _, tc := range []struct {
		name     string
		state    operator.State
		nodes    []string
		defect   Defect
		problems int
	}{
		{"its only pod is there", operator.NotReady, []string{"a"}, NoDefect, 1},
		{"it is on another node", operator.NotReady, []string{"b"}, NoDefect, 2},
		{"a replica on another node fails too", operator.NotReady, []string{"a", "b"}, NoDefect, 2},
		{"it lacks a permission", operator.NotReady, []string{"a"}, LacksPermission, 2},
		{"it crashes", operator.Crashing, []string{"a"}, NoDefect, 2},
	} {
		findings := []checks.Finding{finding(collectors.Nodes, "a", c.NodeNotReady), finding(collectors.Webhooks, "guard", c.WebhookBackendMissing)}
		x := examined{duty: serving}
		x.Pod, x.Nodes = &operator.Pod{Node: tc.nodes[0], State: tc.state}, tc.nodes
		x.deferToNodes(findings, &findings[1], fault{defect: tc.defect})
		if got := len(new(diagnose.Run).Diagnose(findings).Problems); got != tc.problems {
			t.Errorf("%s: got %d problems, want %d", tc.name, got, tc.problems)
		}
	}
}
