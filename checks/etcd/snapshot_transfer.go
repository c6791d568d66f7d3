package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed snapshot_transfer.md
var snapshotTransferDoc string

// SnapshotTransfer looks for members that send a snapshot to one that fell
// behind, and fail.
var SnapshotTransfer = &checks.Check{
	ID:        "etcd-snapshot-transfer",
	Component: collectors.Etcd,
	Title:     "etcd members that fell behind catch up",
	Doc:       snapshotTransferDoc,
	Observes:  condition.MemberLagging,
	Needs:     []collectors.Any{etcd.SnapshotMetrics},
	Remedies: []checks.Remedy{
		{Title: "compare the members' raft indexes", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
		{
			Title:   "search etcd's log for snapshot errors",
			Command: "{log etcd 2000} | grep -i snapshot | tail -20",
			Risk:    checks.ReadOnly,
		},
	},
	Run: snapshotTransfer,
}

const transferSource = "etcd: a snapshot is sent to a member that is further behind than the log reaches"

func snapshotTransfer(p *checks.Pass) {
	for m, s := range checks.Each(p, etcd.SnapshotMetrics) {
		failed := s.Sent.Delta + s.Received.Delta
		ever := s.Sent.Total + s.Received.Total
		var v *checks.Verdict
		switch {
		case failed > 0:
			v = p.Warn(m, "snapshot transfer is failing (sending failed %s and receiving failed %s in %s)", checks.Times(s.Sent.Delta), checks.Times(s.Received.Delta), checks.Seconds(s.Sent.Elapsed))
		case s.Applying > 0:
			v = p.Info(m, "is applying a snapshot from the leader").SaidOf(memberRef(m)).
				Note(checks.NoteCaveat, "do not defragment this member now").Mark("applying")
		case s.Sending > 0:
			v = p.Info(m, "is sending a snapshot to %s that fell behind", checks.Count(s.Sending, "member")).SaidOf(memberRef(m)).Mark("sending")
		case s.Receiving > 0:
			v = p.Info(m, "is receiving a snapshot after falling behind").SaidOf(memberRef(m)).Mark("receiving")
		case !s.Sent.Watched && ever > 0:
			p.Unknown(m, collectors.Gapf(collectors.NotAsked, "%.0f failures since startup; current rate unknown: %s", ever, s.Sent.Why))
			continue
		default:
			v = p.OK(m, "no snapshot transfer in flight; %.0f failed since startup", ever)
		}
		v.SawAmount(etcd.SnapshotMetrics, "failed", checks.CountOf(failed), checks.CountOf(0), transferSource).
			SawAmount(etcd.SnapshotMetrics, "under way", checks.CountOf(s.Sending+s.Receiving+s.Applying), checks.NoLimit, "")
	}
}
