package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed proposals_failed.md
var proposalsFailedDoc string

// ProposalsFailed looks for writes that were not agreed on.
var ProposalsFailed = threshold.NewCounter(checks.Check{
	ID:        "etcd-proposals-failed",
	Component: collectors.Etcd,
	Title:     "no raft proposals fail",
	Doc:       proposalsFailedDoc,
	Observes:  condition.EtcdRequestsFail,
	Remedies: []checks.Remedy{
		{Title: "check the leader and each member's raft index", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
	},
}, threshold.Counter[etcd.Proposals]{
	Input:  threshold.Each(etcd.ProposalMetrics),
	Growth: func(p etcd.Proposals) etcd.Growth { return p.Failed },
	Warn:   checks.NewThreshold("warn", checks.InNumber, failedWarn, "proposals that failed in the window", failedSource),
	None:   "no raft proposal failed",
	Some:   func(n float64) string { return checks.Count(n, "write") + " failed to commit (raft proposals)" },
})

const (
	// A client that gives up counts as a failure as well, so that one or two
	// mean nothing; the public limit of 5 a second over 15 minutes is for
	// lasting trouble. An election fails all that was under way (heuristic).
	failedWarn   = 5
	failedSource = "etcd-mixin etcdHighNumberOfFailedProposals: 5 a second"
)
