package remediate

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// SaveSnapshot saves the whole store to a file.
var SaveSnapshot = Recipe{
	ID:    edit.SaveSnapshot,
	Title: "save an etcd snapshot and verify its hash",
	Doc: `Streams one member's database, preferably a follower's, to a file with mode 0600. The
file appears only when it is complete, and holds every Secret of the cluster. It
works without quorum, under any alarm and during an upgrade.

If the file is a directory, the snapshot is named after the cluster and the time.
--retain N then deletes all but the newest N of this cluster, once the new one is
verified. It deletes none if the new one is damaged or holds the alarm CORRUPT.`,
	plan: func(p *planner) error { return p.snapshot("a snapshot was requested") },
}

// snapshot adds the step that saves one, from a member that leads only if no
// other can.
func (p *planner) snapshot(why string) error {
	if p.Options.File == "" {
		return refusef("set --file FILE", "no file to save the snapshot to")
	}
	for _, name := range p.Options.Members {
		if _, ok := p.State.Member(name); !ok && p.Subject == nil {
			return refusef("see etcdctl member list", "--members: there is no member %q", name)
		}
	}
	if slices.Contains(p.State.Alarms, etcd.Corrupt) && p.Subject == nil {
		p.note("CORRUPT is raised: members hold different data, and a snapshot covers only one member; save one of each with --members")
	}
	chosen := len(p.Options.Members) > 0 && p.Recipe == edit.SaveSnapshot
	var front uint64
	for _, m := range p.up() {
		front = max(front, p.status(m.Name).RaftIndex)
	}
	for _, m := range p.up() {
		if chosen && !slices.Contains(p.Options.Members, m.Name) || !chosen && front > p.status(m.Name).AppliedIndex+maxLag {
			continue
		}
		if p.isSubject(m) || m.Version == "" || p.status(m.Name).Learner {
			continue
		}
		size := p.status(m.Name).DBSize
		args := map[string]string{ArgFile: p.Options.File}
		if access, _ := etcd.HowReached.One(p.snap); access.Origin == etcd.InPods {
			args[ArgNodeFile] = p.etcdctl(m.Name).nodeFile(p.Options.File) + removableSuffix
			if !p.mayRestoreOn(m.Name, size) {
				args[ArgNoRestore] = "true"
			}
			p.note("the snapshot takes %s on the data disk of %s until it is copied out", checks.Bytes(size), m.Name)
			if p.Recipe == edit.SaveSnapshot {
				args[ArgMustCopy] = "true"
				p.note("upstream's distroless etcd image cannot copy it out; nothing is saved then, so use --ssh instead")
			}
		}
		p.noteOwnBackup()
		if n := p.Options.Retain; n > 0 {
			p.note("once it is verified, only this cluster's newest %d stay in that directory, including this one", n)
		}
		p.add(Step{
			Action: Action{Kind: Snapshot, Target: target(m.Name), Args: args},
			Why:    why,
			Effect: fmt.Sprintf("%s reads its database of %s once from disk", m.Name, checks.Bytes(size)),
			Manual: p.etcdctl(m.Name).snapshot(p.Options.File),
			Undo:   "delete the file",
		})
		return nil
	}
	return refusef("", "no member answers")
}

// removableSuffix is etcdexec.RemovableSuffix. Without it, an image that lacks rm could not delete the file.
const removableSuffix = ".part"

// settleSnapshotOnNode decides what becomes of a snapshot that cannot be copied out of a data directory. It is kept if
// nothing else can undo the plan: etcd's database beside it has the same Secrets. Otherwise the last step deletes it.
func (p *planner) settleSnapshotOnNode() {
	for _, s := range p.Steps {
		a := s.Action
		if a.Kind != Snapshot || a.Args[ArgNodeFile] == "" || a.Args[ArgMustCopy] != "" {
			continue
		}
		if p.reliesOnSnapshot() {
			a.Args[ArgKeep] = "true"
			p.note("if etcd's image cannot copy the snapshot out, it stays on the node of %s until you delete it", a.Target.Name)
			continue
		}
		p.note("if etcd's image cannot copy the snapshot out, it stays on the node until the last step, and no snapshot is kept")
		p.add(Step{
			Action: Action{Kind: DeleteSnapshot, Target: a.Target, Args: map[string]string{ArgNodeFile: a.Args[ArgNodeFile]}},
			Why:    "it holds every Secret, and takes space on etcd's disk",
			Manual: "rm -f " + command.Quote(a.Args[ArgNodeFile]) + "   # on the node",
			Undo:   "none: save a new snapshot",
		})
	}
}

// TakeOverCleanup ends a plan with the deletion of the snapshot that an unfinished one has left on a node.
func (p *Plan) TakeOverCleanup(unfinished *Plan) {
	for _, s := range unfinished.Steps {
		if s.Action.Kind == DeleteSnapshot {
			p.Steps = append(p.Steps, s)
		}
	}
	p.seal()
}

// mayRestoreOn reports whether a member's disk can take a second copy, for the trial restore that verifies a snapshot.
func (p *planner) mayRestoreOn(member string, database int64) bool {
	free, _ := diskSpace.Of(p.snap, target(member)) // without it, there is no room
	need := snapshotSpace(database, true)
	return free.least >= need || (free.most >= need && p.State.hasSpareMember())
}

// noteOwnBackup warns if the distribution's restore command would reject the snapshot.
func (p *planner) noteOwnBackup() {
	kind, _ := cluster.WhatKind.One(p.snap)
	access, _ := etcd.HowReached.One(p.snap)
	for _, name := range []cluster.Distribution{kind.Distribution, access.Layout} { // the layout is known without an API server
		if b := distro.Named(string(name)).Etcd.Backup; b != nil {
			p.note("%s does not accept this file alone: it needs %s; to make one, on a control-plane node: %s", b.Restorer, b.Input, b.Command)
			return
		}
	}
}
