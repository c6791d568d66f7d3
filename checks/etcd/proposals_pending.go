package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed proposals_pending.md
var proposalsPendingDoc string

// ProposalsPending looks for writes that wait to be agreed on.
var ProposalsPending = &checks.Check{
	ID:        "etcd-proposals-pending",
	Component: collectors.Etcd,
	Title:     "raft proposals do not queue up",
	Doc:       proposalsPendingDoc,
	Observes:  condition.EtcdSlow,
	Needs:     append([]collectors.Any{etcd.ProposalMetrics}, demand...),
	Remedies: []checks.Remedy{
		{Title: "check the leader and each member's raft index", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
	},
	Thresholds: []*checks.Threshold{pendingWarnAt},
	Run:        proposalsPending,
}

const (
	pendingWarn   = 5 // at both looks (heuristic)
	pendingSource = "heuristic"
)

var pendingWarnAt = checks.NewThreshold("warn", checks.InNumber, pendingWarn, "pending proposals, in both samples", pendingSource)

func proposalsPending(p *checks.Pass) {
	for m, pr := range checks.Each(p, etcd.ProposalMetrics) {
		var v *checks.Verdict
		switch {
		case pr.Pending > p.Whole(pendingWarnAt) && pr.TwoLooks && pr.FirstPending > p.Whole(pendingWarnAt):
			v = p.Warn(m, "raft proposals queue up, with %s pending (%d at the start of the run)", checks.Count(pr.Pending, "write"), pr.FirstPending)
			loaded(p, v, m)
		case pr.Pending > p.Whole(pendingWarnAt) && !pr.TwoLooks:
			v = p.Info(m, "raft proposals queue up, with %s pending in a single measurement", checks.Count(pr.Pending, "write"))
		case pr.TwoLooks:
			v = p.OK(m, "%s pending, %d at the start of the run", wait(pr.Pending), pr.FirstPending)
		default:
			v = p.OK(m, "%s pending", wait(pr.Pending))
		}
		v.SawAmount(etcd.ProposalMetrics, "pending", checks.CountOf(pr.Pending), checks.CountOf(p.Whole(pendingWarnAt)), pendingSource).
			Number("pending", float64(pr.Pending))
	}
}

func wait(n int64) string {
	if n == 1 {
		return "1 write is"
	}
	return checks.Count(n, "write") + " are"
}
