package advise

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors"
)

func TestADeadMemberIsRebuiltWhateverItHasLogged(t *testing.T) {
	editFlag := checks.Remedy{Title: "correct the flag", Risk: checks.Disruptive}
	ownRebuild := checks.Remedy{Title: "rebuild it", Command: "{replace-member} --members {node}", Unless: "it was removed on purpose"}
	for name, tt := range map[string]struct {
		kind      condition.Kind
		flag      condition.Flag
		own, want checks.Remedy
	}{
		"its cluster does not accept it": {kind: condition.MembershipMismatch, flag: condition.Fatal, own: editFlag, want: hostchecks.RebuildFromPeers},
		"its data is corrupt":            {kind: condition.DataCorrupt, flag: condition.Fatal, own: editFlag, want: hostchecks.RebuildFromPeers},
		"it goes on running":             {kind: condition.MembershipMismatch, flag: condition.Ongoing, own: editFlag, want: editFlag},
		"its data is intact":             {kind: condition.ConfigInvalid, flag: condition.Fatal, own: editFlag, want: editFlag},
		"its rebuild has a condition":    {kind: condition.MembershipMismatch, flag: condition.Fatal, own: ownRebuild, want: ownRebuild},
	} {
		f := checks.Finding{Status: checks.Critical, Target: collectors.Target{Component: collectors.Etcd, Name: "cp-2", Node: "cp-2"}}
		f.Revise().Observes(tt.kind).On(condition.Etcd, "cp-2").Flag(tt.flag).OnlyRemedy(tt.own)
		f.Observation.Logged, f.Observation.State = true, condition.Present
		offers := append(Run{}.offerRebuild(f), Run{}.offerOfCheck(f)...)
		if got := settle(offers).kept[0].Title; got != tt.want.Title {
			t.Errorf("%s: got %q first, want %q", name, got, tt.want.Title)
		}
	}
}
