package remediate

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// NoSpace brings a cluster back that refuses writes for want of space.
var NoSpace = Recipe{
	ID:    edit.EndNoSpace,
	Title: "recover etcd from a NOSPACE alarm",
	Doc: `Saves a snapshot, compacts all history, defragments every member, disarms NOSPACE and
verifies a write. It needs no API server. With --delete-events, it also deletes all
Events, or those of --namespaces, before it compacts. Nothing else is deleted: if a
database is still above 90% of its quota, the run stops before disarming the alarm.`,
	facts: noSpaceFacts,
	plan:  planNoSpace,
}

func planNoSpace(p *planner) error {
	a, gap := etcd.RaisedAlarms.One(p.snap)
	if gap != nil {
		return &Refusal{fmt.Errorf("cannot list alarms: %w", gap), gap.Remedy}
	}
	raised, ok := a.Of(etcd.NoSpace)
	if !ok {
		p.note("NOSPACE is not raised: there is nothing to recover from")
		return p.checkOverrides()
	}
	if err := p.refuseJoining(); err != nil {
		return err
	}
	if len(p.State.Down) > 0 {
		p.note("%s is down: reads may pause while a member is defragmented", checks.List(p.State.Down, 4))
		p.note("a member that returns with a full database raises NOSPACE again: then repeat this recipe")
	}
	if n := len(p.State.Members); n < 3 {
		p.Options.AllowSmall = true
		p.note("with %s etcd blocks during defragmentation; it already rejects writes", checks.Count(n, "voter"))
	}
	if p.Options.NoSnapshot {
		p.note("no snapshot is saved first, as requested")
	} else if err := p.snapshot("this keeps a copy of the data before anything is changed"); err != nil {
		return err
	}
	hasDeletions, err := p.deleteEvents()
	if err != nil {
		return err
	}
	if err := p.compact(0, "old revisions take space, and no client needs them while etcd rejects writes"); err != nil {
		return err
	}
	if hasDeletions {
		compaction := &p.Steps[len(p.Steps)-1]
		compaction.Action.Args[ArgLatest] = "true"
		compaction.Manual = p.etcdctl(p.State.Leader).command("compact", "REVISION", "--physical", longTimeout) +
			"   # the revision after the deletion, from etcdctl endpoint status -w json"
	}
	if err := p.defragment(p.up(), "the compaction can make it smaller still"); err != nil {
		return err
	}
	p.note("if a database still fills %s of its quota after the defragmentation, the alarm stays on: "+
		"then delete objects or raise the quota, and repeat this recipe", checks.Percent(roomShare))
	p.disarm(raised)
	return nil
}

// StoppedForRoom reports whether a plan of etcd-nospace has stopped because a database is still too full: the alarm
// could not be disarmed, or was raised again.
func (p *Plan) StoppedForRoom(err error) bool {
	denied, ok := errors.AsType[*Denied](err)
	aboutRoom := []checks.ID{"cure-room", "cure-alarms", "cure-disarmed"}
	return ok && p.Recipe == edit.EndNoSpace && denied.Finding.Status.Bad() && slices.Contains(aboutRoom, denied.Finding.Check)
}

// Continues reports whether a plan is for the cluster of an earlier one, and compacts history that the earlier one left.
func (p *Plan) Continues(earlier *Plan) bool {
	return earlier.State.otherCluster(p.State) == "" && p.compactsTo() > earlier.compactsTo()
}

func (p *Plan) compactsTo() (revision int64) {
	for _, s := range p.Steps {
		if s.Action.Kind == Compact {
			revision, _ = strconv.ParseInt(s.Action.Args[ArgRevision], 10, 64) // the planner has written it
		}
	}
	return revision
}

// offlineUpgradeHint is the way off a faulty version while kubeadm upgrade, which writes, cannot run.
const offlineUpgradeHint = "move to the newest patch release, which needs no write: " +
	"change etcd's image or binary on one node at a time"

// refuseJoining refuses while a member is being added, and says how to end that under
// NOSPACE. A learner rejects the Defragment call, so its full database would raise the alarm again.
func (p *planner) refuseJoining() error {
	members, _ := etcd.Members.One(p.snap)
	i := slices.IndexFunc(members.Members, func(m etcd.Member) bool { return m.Learner || !m.Started })
	if i < 0 || slices.Contains(p.State.Alarms, etcd.Corrupt) { // cure-alarms has the advice for CORRUPT
		return nil
	}
	m := members.Members[i]
	const (
		unfinished = "if " + string(edit.ReplaceMember) + " added it, finish that on its node, then repeat this recipe; otherwise "
		first      = " first, which works under NOSPACE: "
	)
	if p.status(m.Name).MemberID == m.ID {
		return refusef(unfinished+"promote it"+first+p.etcdctl(p.State.Leader).command("member", "promote", hex64(m.ID)),
			"%s is a learner, and etcd does not defragment a learner", m.Name)
	}
	remove := "ktriage fix " + string(edit.RemoveMember) + " --members " + hex64(m.ID)
	if slices.ContainsFunc(p.State.Down, func(name string) bool { return name != m.Name }) {
		remove += " --allow-down"
	}
	// Only the leader's metrics would show that it is down. It has no vote to lose if it is not.
	if _, gap := etcd.HistoryMetrics.Of(p.snap, target(p.State.Leader)); gap != nil && m.Started {
		remove += " --assume-down"
	}
	if p.Options.NoSnapshot {
		remove += " --no-snapshot"
	}
	what := "is a learner that does not respond"
	if !m.Started {
		what = "was added and has not started"
	}
	return refusef(unfinished+"remove it"+first+remove, "%s %s", m.Name, what)
}

// checkOverrides points to a separate etcd that is, or may be, the full one.
func (p *planner) checkOverrides() error {
	stores, _ := etcd.OverrideAlarms.Answers(p.snap)
	for _, s := range stores {
		hint := "select it with --etcd-store " + command.Quote(s.Target.Name)
		if _, raised := s.Value.Of(etcd.NoSpace); raised {
			return refusef(hint, "NOSPACE is raised in the separate etcd for %s, not in this one", s.Target.Name)
		}
		if s.Gap != nil {
			p.note("the separate etcd for %s was not checked: %s", s.Target.Name, hint)
		}
	}
	return nil
}
