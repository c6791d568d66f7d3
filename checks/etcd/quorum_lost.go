package etcd

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/survivor"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed quorum_lost.md
var quorumLostDoc string

// QuorumLost looks for a cluster that cannot agree on anything any more.
var QuorumLost = &checks.Check{
	ID:        "etcd-quorum-lost",
	Component: collectors.Etcd,
	Title:     "etcd has quorum",
	Doc:       quorumLostDoc,
	Observes:  condition.QuorumLost,
	Needs:     []collectors.Any{etcd.Votes, etcd.Members, etcd.Status},
	Remedies:  quorumLostRemedies,
	Run:       quorumLost,
}

var quorumLostRemedies = []checks.Remedy{
	{
		Title:   "find out why etcd is not running, on the node of each failed member",
		Command: "{containers etcd}; {container-log etcd 50}",
		Risk:    checks.ReadOnly,
		Where:   effect.Described,
	},
	{
		Title:   "back up the data directory on a surviving member with enough free disk space",
		Command: "cp -a {etcd-data} {etcd-data}.$(date +%s)",
		Risk:    checks.Safe,
		Where:   effect.Described,
		Role:    checks.Inspect,
	},
	{
		Title:   "verify a snapshot and print its restore runbook",
		Command: "{restore-runbook}",
		Risk:    checks.Safe,
		Where:   effect.ControlPlaneNode,
	},
	{
		Title: "restore a snapshot only as a last resort; this is one step of the " +
			"distribution's procedure",
		Command: "{restore-etcd}",
		Risk:    checks.Dangerous,
	},
}

const quorumSource = "etcd-mixin etcdInsufficientMembers"

func quorumLost(p *checks.Pass) {
	q, gap := checks.One(p, etcd.Votes)
	if gap != nil {
		p.Unknown(etcd.Cluster, gap)
		return
	}
	down := len(q.Down) > q.Voters-q.Need()
	var v *checks.Verdict
	switch {
	case len(q.Answer)+len(q.Silent) >= q.Need():
		v = p.OK(etcd.Cluster, "%s", q)
	case q.Leader != "":
		v = p.OK(etcd.Cluster, "%s; %s has a leader, which proves quorum", q, q.Leader)
	case q.Witness != "":
		v = p.OK(etcd.Cluster, "has quorum: %s", q.Witness)
	case down:
		v = p.Critical(etcd.Cluster, "quorum lost: %s", q).
			WithEffect("writes and linearizable reads fail").
			Note(checks.NoteReason, "etcd is down on %s", checks.List(q.Down, 4))
	case q.Reader != "":
		v = p.OK(etcd.Cluster, "%s; %s served a linearizable read, which proves quorum", q, q.Reader)
	case q.Impossible():
		v = p.Critical(etcd.Cluster, "quorum lost: %s", q).
			WithEffect("writes and linearizable reads fail").
			Note(checks.NoteReason, "etcd on %s has no leader", checks.List(q.Leaderless, 4)).
			Note(checks.NoteReason, "etcd on %s did not respond", checks.List(slices.Concat(q.Down, q.Silent, q.Unsure), 4))
	default:
		g := collectors.Gap{Reason: collectors.NotAsked, Detail: "no voting member responded"}
		if q.Gap != nil {
			g = *q.Gap
		}
		g.Detail = fmt.Sprintf("%s; the others may only be unreachable from here: %s", q, g.Detail)
		p.Unknown(etcd.Cluster, &g)
		return
	}
	if members, _ := checks.One(p, etcd.Members); v.Status.Bad() && len(q.Answer) > 0 {
		v.OnlyRemedy(survivor.Remedies(quorumLostRemedies, q.Answer, newestMember(p, members, q.Answer).Node, survivor.Snapshot)...)
	}
	v.Record(etcd.Votes, checks.Measurement{
		Field: "voters that answer", Value: checks.CountOf(len(q.Answer)), Limit: checks.CountOf(q.Need()), Floor: true, Source: quorumSource,
	}).
		Number("answer", float64(len(q.Answer))).Number("need", float64(q.Need())).
		Measure(condition.Voters, float64(q.Voters))
}

// newestMember returns the one of some members that has committed most of the Raft log. Without quorum, the others cannot
// catch up with it. The restore compares the databases again, so a member whose status is not known loses nothing.
func newestMember(p *checks.Pass, members etcd.Membership, names []string) etcd.Member {
	committed := func(name string) uint64 {
		status, _ := checks.Of(p, etcd.Status, memberNamed(members, name).Target())
		return status.RaftIndex
	}
	newest := slices.MaxFunc(names, func(a, b string) int { return cmp.Compare(committed(a), committed(b)) })
	return memberNamed(members, newest)
}
