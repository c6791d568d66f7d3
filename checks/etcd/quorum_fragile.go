package etcd

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed quorum_fragile.md
var quorumFragileDoc string

// QuorumFragile looks for a cluster that lost its spare members.
var QuorumFragile = &checks.Check{
	ID:        "etcd-quorum-fragile",
	Component: collectors.Etcd,
	Title:     "etcd can tolerate another member failure",
	Doc:       quorumFragileDoc,
	Observes:  condition.QuorumFragile,
	Needs:     []collectors.Any{etcd.Votes, etcd.Members},
	Remedies: []checks.Remedy{
		{
			Title:   "find the failed member; recover that member, or remove it before you add another",
			Command: "{ktriage etcd status}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:  "save a snapshot; do not reboot any control-plane node until the failed member is back",
			Action: command.Recipe(edit.SaveSnapshot),
			Risk:   checks.Safe,
			Role:   checks.Inspect,
		},
	},
	Run: quorumFragile,
}

func quorumFragile(p *checks.Pass) {
	q, gap := checks.One(p, etcd.Votes)
	if gap != nil {
		p.Unknown(etcd.Cluster, gap)
		return
	}
	m, membersGap := checks.One(p, etcd.Members)
	spare := q.Spare()
	var v *checks.Verdict
	switch {
	case q.Voters < 3:
		p.Nothing(etcd.Cluster, "a cluster of %s never tolerates a failure", voters(q.Voters))
		return
	case spare < 0:
		p.Nothing(etcd.Cluster, "%s: quorum is already lost", q)
		return
	case spare == 0 && len(q.Down) > 0 && membersGap == nil && m.Split != nil:
		v = p.Warn(etcd.Cluster, "only %d of %s still take part in this cluster (quorum needs %d), so one more failure stops all writes",
			q.Voters-len(q.Down), voters(q.Voters), q.Need())
	case spare == 0 && len(q.Down) > 0:
		v = p.Warn(etcd.Cluster, "%s, so one more failure stops all writes", q).
			Note(checks.NoteReason, "etcd is down on %s", checks.List(q.Down, 4))
	case len(q.Unsure) >= spare && len(q.Unsure) > 0:
		g := *q.Gap
		g.Detail = fmt.Sprintf("%s; the state of %s is unknown: %s", q, checks.List(q.Unsure, 4), g.Detail)
		p.Unknown(etcd.Cluster, &g)
		return
	case spare == 1:
		v = p.OK(etcd.Cluster, "%s, so one may fail", q)
	default:
		v = p.OK(etcd.Cluster, "%s, so %d may fail", q, spare)
	}
	v.Record(etcd.Votes, checks.Measurement{
		Field: "voters that may fail", Value: checks.CountOf(spare), Limit: checks.CountOf(1), Floor: true, Source: "heuristic",
	}).
		Measure(condition.Spare, float64(spare)).Measure(condition.Down, float64(len(q.Down)))
}

func voters(n int) string { return checks.Count(n, "voter") }
