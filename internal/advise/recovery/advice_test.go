package recovery_test

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise/recovery"
)

func TestReviewAdvice(t *testing.T) {
	const led = "cp-1 has a leader"
	oneDown := func(member string) recovery.RunEvidence {
		return recovery.RunEvidence{Quorum: led, Members: 3, Voters: 3, Down: []string{"cp-3"}, Member: member}
	}
	do := func(k effect.Kind) recovery.Advice { return recovery.Advice{Effect: k} }
	recipe := recovery.Advice{Effect: effect.RebuildMember, Guarded: true}
	for _, tc := range []struct {
		name     string
		advice   recovery.Advice
		evidence recovery.RunEvidence
		why      string // a part of the reason; empty if it is allowed
	}{
		{"restore beside a quorum", do(effect.Restore), oneDown("cp-3"), led},
		{"restore without one", do(effect.Restore), recovery.RunEvidence{QuorumLost: true, Members: 3}, ""},
		{"restore over a sole member that started empty", do(effect.Restore), recovery.RunEvidence{Quorum: led, Emptied: true, Members: 1}, ""},
		{"restore although others have the data", do(effect.Restore), recovery.RunEvidence{Quorum: led, Emptied: true, Members: 3}, led},
		{"remove the member that is down", do(effect.RemoveMember), oneDown("cp-3"), ""},
		{"remove one of the two that run", do(effect.RemoveMember), oneDown("cp-2"), "would lose quorum without cp-2"},
		{"remove one of four that run", do(effect.RemoveMember), recovery.RunEvidence{Members: 5, Voters: 5, Down: []string{"cp-3"}, Member: "cp-2"}, ""},
		{"remove without quorum", do(effect.RemoveMember), recovery.RunEvidence{QuorumLost: true}, "no quorum"},
		{"rebuild the only member", recipe, recovery.RunEvidence{Members: 1, Voters: 1}, "only member"},
		{"rebuild the only known member", recipe, recovery.RunEvidence{Alone: true}, "no other member"},
		{"defragment without quorum", recovery.Advice{Effect: effect.MaintainStore, Guarded: true}, recovery.RunEvidence{QuorumLost: true}, "no quorum"},
		{"defragment the stopped only member", recovery.Advice{Effect: effect.MaintainStore, Guarded: true}, recovery.RunEvidence{Alone: true, Stopped: true}, "no quorum"},
		{"defragment after a repair", recovery.Advice{Effect: effect.MaintainStore, Guarded: true, FollowsRepair: true}, recovery.RunEvidence{QuorumLost: true}, ""},
		{"defragment by hand without quorum", do(effect.MaintainStore), recovery.RunEvidence{QuorumLost: true}, ""},
		{"start a member without quorum", do(effect.ChangeMembership), recovery.RunEvidence{QuorumLost: true}, ""},
		{"rebuild from an empty etcd", recipe, recovery.RunEvidence{EmptiedElsewhere: true}, "started empty"},
		{"rebuild the member that is empty", recipe, recovery.RunEvidence{Emptied: true, Members: 3}, ""},
		{"rebuild on a full disk", recipe, recovery.RunEvidence{Obstacle: "a full disk"}, "cannot start: a full disk"},
		{"rebuild the first member by hand", do(effect.RebuildMember), recovery.RunEvidence{ListsItself: true}, "second cluster"},
		{"rebuild the first member with the recipe", recipe, recovery.RunEvidence{ListsItself: true}, ""},
		{"bootstrap beside other members", do(effect.BootstrapEtcd), recovery.RunEvidence{Members: 3}, "there are others"},
		{"restart the last member that quorum needs", do(effect.RestartMember), oneDown("cp-2"), "would lose quorum"},
		{"restart the member that is down", do(effect.RestartMember), oneDown("cp-3"), ""},
		{"regenerate without a flag in use", do(effect.RegenerateManifest), recovery.RunEvidence{Setting: "cp-1 encrypts"}, "cp-1 encrypts"},
		{"stop the control plane", do(effect.StopListener), recovery.RunEvidence{Listener: "k3s holds it"}, "k3s holds it"},
		{"continue a recovery", recovery.Advice{Effect: effect.Restore, Continues: true}, recovery.RunEvidence{Unfinished: true, Quorum: led}, ""},
	} {
		v, vetoed := recovery.ReviewAdvice(tc.advice, tc.evidence)
		if vetoed != (tc.why != "") || !strings.Contains(v.Why, tc.why) {
			t.Errorf("%s: got %q, want %q", tc.name, v.Why, tc.why)
		}
	}
}

func TestEveryEffectIsReviewed(t *testing.T) {
	for _, k := range effect.All() {
		outsideEtcd := k == effect.Unrelated || k == effect.StopListener || k == effect.StartPods
		manifest := k == effect.EditManifest || k == effect.RegenerateManifest
		for _, tc := range []struct {
			evidence recovery.RunEvidence
			want     bool
		}{
			{recovery.RunEvidence{}, false},
			{recovery.RunEvidence{Unfinished: true}, !outsideEtcd},
			{recovery.RunEvidence{Split: true}, !outsideEtcd && !manifest && k != effect.MaintainStore && k != effect.RestartMember},
		} {
			if v, got := recovery.ReviewAdvice(recovery.Advice{Effect: k}, tc.evidence); got != tc.want || got && v.What == "" {
				t.Errorf("%s with %+v: got veto %+v, want one: %t", k, tc.evidence, v, tc.want)
			}
		}
	}
}
