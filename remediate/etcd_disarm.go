package remediate

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/edit"
)

// DisarmNoSpace ends a NOSPACE alarm whose cause is gone.
var DisarmNoSpace = Recipe{
	ID:    edit.Disarm,
	Title: "disarm a NOSPACE alarm after etcd has room again",
	Doc: `Disarms NOSPACE and verifies a write. Use it after the quota was raised. It refuses
while a database fills 90% of its quota, or while a member's disk is full, or if
the free disk space of a majority is unknown. It changes no data.`,
	plan: planDisarm,
}

func planDisarm(p *planner) error {
	alarms, gap := etcd.RaisedAlarms.One(p.snap)
	if gap != nil {
		return &Refusal{fmt.Errorf("cannot list alarms: %w", gap), gap.Remedy}
	}
	raised, isRaised := alarms.Of(etcd.NoSpace)
	if !isRaised {
		p.note("NOSPACE is not raised: there is nothing to disarm")
		return p.checkOverrides()
	}
	p.disarm(raised)
	return nil
}

// disarm adds the steps that end NOSPACE on every member, and verify a write. raised names those that have raised it.
func (p *planner) disarm(raised []string) {
	ctl, probe := p.etcdctl(p.State.Leader), etcd.UpkeepPrefix+"probe"
	who := append([]string{}, raised...)
	for _, m := range p.State.Members {
		if !slices.Contains(who, m.Name) {
			who = append(who, m.Name)
		}
	}
	for _, name := range who {
		id, why := name, name+" raised NOSPACE" // of one that is no member any more, the name is its ID
		if m, ok := p.State.Member(name); ok {
			id = m.ID
		}
		if !slices.Contains(raised, name) {
			why = name + " may raise NOSPACE before this step"
		}
		p.add(Step{
			Action: Action{Kind: Disarm, Target: target(name), Args: map[string]string{ArgAlarm: etcd.NoSpace, ArgMemberID: id}},
			Why:    why,
			Effect: "etcd accepts writes again once every member's alarm is disarmed",
			Manual: ctl.command("alarm", "disarm") + "   # disarms every alarm, including CORRUPT",
			Undo:   "not needed: etcd raises the alarm again if it runs out of space",
		})
	}
	p.add(Step{
		Action: Action{Kind: VerifyWrite, Target: etcd.Cluster},
		Why:    "this verifies that writes succeed",
		Effect: "only a test key of ktriage is written",
		Manual: ctl.command("put", probe, "x") + " && " + ctl.command("del", probe),
		Undo:   "the key is deleted at once",
	})
}
