package remediate

import (
	"errors"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestNoSpaceDuringAnUpgrade(t *testing.T) {
	third := func(field, value string) replies { return noSpace(replies{status3: status(3, replies{field: value})}) }
	for _, tt := range []struct {
		name          string
		change        replies
		note, refusal string
	}{
		{name: "mixed versions", change: third("version", `"3.5.35"`), note: "different versions (3.6.8, 3.5.35)"},
		{name: "a downgrade", change: third("downgradeInfo", `{"enabled":true,"targetVersion":"3.5.0"}`), note: "downgrade to 3.5"},
		{name: "an old cluster version", change: noSpace(replies{
			scrape2f: metrics(2, replies{"wide": "3.5"}), scrape2l: metrics(2, replies{"wide": "3.5"}),
		})},
		{name: "one version loses data", change: third("version", `"3.5.4"`), refusal: "may diverge"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p, err := make3(t, &NoSpace, Options{NoSnapshot: true}, tt.change)
			var refusal *Refusal
			switch {
			case tt.refusal != "":
				if !errors.As(err, &refusal) || !strings.Contains(err.Error(), tt.refusal) || refusal.Hint != offlineUpgradeHint {
					t.Errorf("got %v, want %q and a way to upgrade without writes", err, tt.refusal)
				}
			case err != nil:
				t.Fatal(err)
			case len(p.Steps) == 0 || !strings.Contains(strings.Join(p.Notes, "\n"), tt.note):
				t.Errorf("got %d steps and notes %q, want %q", len(p.Steps), p.Notes, tt.note)
			}
		})
	}
	t.Run("a member is upgraded during the run", func(t *testing.T) {
		p, err := make3(t, &NoSpace, Options{NoSnapshot: true}, third("version", `"3.5.35"`))
		if err != nil {
			t.Fatal(err)
		}
		guards := []*checks.Check{newGate(p).versions(Defragment)}
		err = demand(guards, checks.Run(snapshot(t, nil, checks.Facts(guards)...), guards))
		if err == nil || !strings.Contains(err.Error(), "ran 3.5.35 at planning") {
			t.Errorf("got %v", err)
		}
	})
}

func TestNoSpaceHintRemovesADeadLearner(t *testing.T) {
	const leaderMetrics = "scrape pod+http://cp-1@kube-system/etcd-cp-1:2381/metrics #"
	dead := merged(membersAre(1, 2, 3, 4), leaderReceives(0), replies{"call etcd://10.0.0.14:2379/maintenance/status": hangs})
	dead[list1] = strings.Replace(dead[list1], `"ID":4,`, `"ID":4,"isLearner":true,`, 1)
	for flags, change := range map[string]replies{
		"":               nil,
		" --allow-down":  {status3: hangs},
		" --assume-down": {leaderMetrics + "first": hangs, leaderMetrics + "last": hangs},
	} {
		state := noSpace(merged(dead, change))
		o := Options{AllowDown: flags == " --allow-down", File: "/a.db", SettleLimit: edit.DefaultSettleLimit}
		_, err := make3(t, &NoSpace, o, state)
		var refusal *Refusal
		if want := "ktriage fix etcd-member-remove --members 4" + flags; !errors.As(err, &refusal) || !strings.HasSuffix(refusal.Hint, want) {
			t.Fatalf("got %#v, want a hint that ends with %q", err, want)
		}
		o.Members, o.AssumeDown = []string{"4"}, flags == " --assume-down"
		snap := snapshotOver(t, peerWindow, state, MemberRemove.Facts(o, checktest.Now)...)
		if _, err := MemberRemove.Make(snap, o, "test"); err != nil {
			t.Errorf("the hinted command with %q is refused: %v", flags, err)
		}
	}
}

func TestEventsAreDeletedBetweenTheSnapshotAndTheCompaction(t *testing.T) {
	stored := replies{}
	for keys, count := range map[string]string{"events%2F": "9000", "events%2Fci%2F": "8000", "events%2Fshop%2F": "0"} {
		request := "call etcd://10.0.0.11:2379/kv/range?count_only=true&key=%2Fregistry%2F" + keys + "&prefix=true"
		stored[request] = `{"header":{"cluster_id":7,"member_id":1},"count":` + count + `}`
	}
	const compactAll = "drop all history, including the deleted Events"
	for _, tt := range []struct {
		options Options
		want    []string // after the snapshot
	}{
		{Options{Namespaces: []string{"ci"}}, []string{"drop the history up to revision 1000"}},
		{Options{DeleteEvents: true}, []string{"delete the Events of all namespaces", compactAll}},
		{Options{DeleteEvents: true, Namespaces: []string{"shop", "ci"}}, []string{"delete all Events of namespace ci", compactAll}},
	} {
		tt.options.File = "/a.db"
		p, err := make3(t, &NoSpace, tt.options, noSpace(stored))
		if err != nil {
			t.Fatal(err)
		}
		if p.Steps[0].Action.Kind != Snapshot {
			t.Errorf("%+v: the first step is to %s", tt.options, p.Steps[0].Describe())
		}
		for i, want := range tt.want {
			if got := p.Steps[i+1].Describe(); got != want {
				t.Errorf("%+v: step %d is to %s, want %s", tt.options, i+2, got, want)
			}
		}
	}
	if err := CheckOptions(Options{DeleteEvents: true, Namespaces: []string{}, SettleLimit: 1}); err == nil {
		t.Error("an empty --namespaces selects all namespaces")
	}
	if err := CheckOptions(Options{DeleteEvents: true, Reasons: []string{"BackOff"}, SettleLimit: 1}); err == nil {
		t.Error("--reasons is accepted, and would be ignored")
	}
}
