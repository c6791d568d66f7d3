package remediate

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/safety"
)

const diskID = "cure-disk"

const diskAccess = "ktriage reads free disk space as root on the member's node, or from its kubelet with the RBAC " +
	"permission get nodes/proxy"

// walSegments is the room that etcd needs for its WAL: the segment that it writes, and the next one (wal.SegmentSizeBytes).
const walSegments = 2 * 64_000_000

// judgeSpace compares a member's free disk space with what a step needs. unknown says what a full disk would cost.
func judgeSpace(p *checks.Pass, member string, need int64, unknown safety.Unknown) {
	switch free := freeSpaceOf(p, member); {
	case free.least >= need:
		p.OK(target(member), "has at least %s free on its disk", checks.Bytes(free.least))
	case free.most < need:
		p.Warn(target(member), "has only %s free on its disk, and needs %s", checks.Bytes(free.most), checks.Bytes(need))
	default:
		unknown.Subject, unknown.Cause = "free disk space", free.why
		cannotTell(p, target(member), unknown)
	}
}

// hasSpareMember reports whether quorum survives the exit of one member. cure-whole keeps that true during a run.
func (s State) hasSpareMember() bool { return len(s.Members)-len(s.Down)-1 >= s.quorum() }

// costOfOneFullDisk is the cost of a copy that fills one member's disk. The copy is then deleted, and the database is
// intact. But etcd exits if it cannot write meanwhile.
func (s State) costOfOneFullDisk(access string) safety.Unknown {
	if s.hasSpareMember() {
		return safety.Unknown{Cost: safety.Recoverable, Worst: "if a disk fills, its member may restart, and the others keep quorum"}
	}
	return safety.Unknown{Cost: safety.Quorum, Worst: "if the disk fills, the member can exit, and etcd loses quorum", Access: access}
}

// exitsIfDefragFails has the releases that panic after a failed defragmentation. Later ones delete the copy, reopen their
// transactions and return an error, and they commit nothing in between. Source: defrag in etcd's backend.go, PR #18822.
var exitsIfDefragFails = etcd.Fixed{4: 35, 5: 17}

// diskMargin is how much room a copy gets, of what is in use.
const diskMargin = 1.2

// roomToDefragment demands room for the copy that a defragmentation makes.
func (g *gate) roomToDefragment(member string) *checks.Check {
	return guard(diskID, "the member's disk has room for a copy of its database", func(p *checks.Pass) {
		st, gap := checks.Of(p, etcd.Status, target(member))
		if gap != nil {
			p.Unknown(target(member), gap)
			return
		}
		unknown := g.plan.State.costOfOneFullDisk(diskAccess)
		if release, err := cluster.ParseRelease(st.Version); err == nil && !exitsIfDefragFails.Has(release) {
			unknown = safety.Unknown{Cost: safety.Recoverable, Worst: "if a disk fills, the defragmentation fails, and its member keeps its data"}
		}
		judgeSpace(p, member, int64(diskMargin*float64(st.DBSizeInUse)), unknown)
	}, diskSpace, etcd.Status)
}

// snapshotSpace is the room that a snapshot takes on a member's disk. A trial restore doubles it for a moment.
func snapshotSpace(database int64, isRestored bool) int64 {
	if isRestored {
		return 2 * (database + walSegments)
	}
	return database + walSegments
}

// roomForSnapshot returns the guard of a snapshot that stays on the member's disk. The actuator measures the disk of
// any other file itself.
func (g *gate) roomForSnapshot(a Action) []*checks.Check {
	if a.Args[ArgNodeFile] == "" {
		return nil
	}
	access := diskAccess + "; without --etcd-via exec, the snapshot is saved where ktriage runs"
	if g.plan.Recipe != edit.SaveSnapshot {
		access += "; --no-snapshot goes on without one"
	}
	return []*checks.Check{guard(diskID, "the member's disk has room for the snapshot", func(p *checks.Pass) {
		st, gap := checks.Of(p, etcd.Status, a.Target)
		if gap != nil {
			p.Unknown(a.Target, gap)
			return
		}
		need := snapshotSpace(st.DBSize, a.Args[ArgNoRestore] == "")
		judgeSpace(p, a.Target.Name, need, g.plan.State.costOfOneFullDisk(access))
	}, diskSpace, etcd.Status)}
}

// roomForWrites demands room for the writes that a disarmed etcd accepts. Every member gets them, so all members with
// a full disk would exit together.
func (g *gate) roomForWrites() *checks.Check {
	return guard(diskID, "no member's disk is full", func(p *checks.Pass) {
		unknown := safety.Unknown{
			Cost: safety.Quorum, Worst: "members with a full disk exit once writes resume, which can cost quorum",
			Access: diskAccess + "; otherwise run ktriage fix " + string(edit.EndNoSpace) + ", whose defragmentation shows that there is room",
		}
		withRoom := 0
		for _, m := range g.plan.State.Members {
			if !g.excused(m.Name) && freeSpaceOf(p, m.Name).least >= walSegments {
				withRoom++
			}
		}
		if withRoom >= g.plan.State.quorum() {
			unknown = safety.Unknown{Cost: safety.Recoverable, Worst: "a member with a full disk would exit, and the others keep quorum"}
		}
		for _, m := range g.plan.State.Members {
			judgeSpace(p, m.Name, walSegments, unknown)
		}
	}, diskSpace)
}
