package etcd

import (
	"cmp"
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed no_leader.md
var noLeaderDoc string

// NoLeader looks for members that know of no leader, and so answer nothing
// that must be consistent.
var NoLeader = &checks.Check{
	ID:        "etcd-no-leader",
	Component: collectors.Etcd,
	Title:     "every etcd member has a leader",
	Doc:       noLeaderDoc,
	Observes:  condition.EtcdNoLeader,
	Needs:     []collectors.Any{etcd.Roles, etcd.WhoIsWho, etcd.Votes},
	Remedies: []checks.Remedy{
		{
			Title:   "show which members respond and which leader each reports",
			Command: "{ktriage etcd status}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "search etcd's log for election, peer and disk errors",
			Command: "{container-log etcd 200} | grep -E 'elect|leader|peer|slow|took'",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "test the connection to a peer",
			Command: "timeout 5 openssl s_client -connect {peer-endpoint} </dev/null",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
	},
	Run: noLeader,
}

const noLeaderSource = "etcd-mixin etcdNoLeader"

// recentLoss is the longest time between two samples that still dates the loss of a leader: the window grows to 30s,
// and a scrape can take 5s. A first sample from Prometheus or an earlier run is older.
const recentLoss = 35 * time.Second

func noLeader(p *checks.Pass) {
	who, _ := checks.One(p, etcd.WhoIsWho)
	q, _ := checks.One(p, etcd.Votes)
	answers, _ := checks.All(p, etcd.Roles)
	led, judged, leader := 0, 0, ""
	var leaders []string
	for _, a := range answers {
		if a.Gap == nil {
			judged++
			if a.Value.HasLeader {
				led++
			}
			if a.Value.IsLeader {
				leaders = append(leaders, a.Target.Name)
			}
		}
	}
	if len(leaders) == 1 { // of several, it is not known which a follower has
		leader = leaders[0]
	}
	for m, r := range checks.Each(p, etcd.Roles) {
		var v *checks.Verdict
		switch {
		case r.IsLeader:
			v = p.OK(m, "is the leader")
		case r.HasLeader && cmp.Or(leader, who.Name(r.LeaderID)) != "":
			v = p.OK(m, "has a leader: %s", cmp.Or(leader, who.Name(r.LeaderID)))
		case r.HasLeader:
			v = p.OK(m, "has a leader")
		case led > 0 && 2*(judged-led) > len(answers):
			v = p.Warn(m, "has no leader (%d of %d members have none)", judged-led, len(answers)).Flag(condition.Most)
		case led > 0 && r.HadLeader:
			v = p.Warn(m, "lost its leader during the run, while %d of %d members have one", led, judged).TooFew()
		case led > 0:
			v = p.Warn(m, "has no leader while %d of %d members have one, so it is isolated or still starting", led, judged)
		case q.Witness != "":
			v = p.Warn(m, "has no leader although %s, so it is isolated or still starting", q.Witness)
		case r.HadLeader && r.Looks > 1:
			// An election takes a second or two: look longer before it is more.
			v = p.Warn(m, "lost its leader during the run, and no member has one").TooFew()
		case !q.Impossible():
			v = p.Warn(m, "has no leader").
				Note(checks.NoteCaveat, "the unreachable members may have a leader")
		default:
			v = p.Critical(m, "has no leader, and neither has any other reachable member").
				WithEffect("writes and linearizable reads fail")
		}
		if r.HadLeader && !r.HasLeader && r.Elapsed <= recentLoss { // one sample cannot tell an election from the start of a partition
			v.During(p.Now(), time.Time{}).Flag(timeline.JustBegan)
		}
		if v.Status.Bad() {
			v.SaidOf(memberRef(m))
		}
		v.Saw(r.By, "has a leader", fmt.Sprint(r.HasLeader), "true", noLeaderSource)
	}
}
