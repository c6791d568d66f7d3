package etcd

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed even_or_single.md
var evenOrSingleDoc string

// EvenOrSingle looks for numbers of voters that give less than they seem to.
var EvenOrSingle = &checks.Check{
	ID:        "etcd-even-or-single",
	Component: collectors.Etcd,
	Title:     "etcd has three or five voting members",
	Doc:       evenOrSingleDoc,
	Observes:  condition.VotersEven,
	Needs:     []collectors.Any{etcd.Members, etcd.Votes, etcd.WhoIsWho},
	Remedies: []checks.Remedy{
		{Title: "review the member list", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
	},
	Run: evenOrSingle,
}

const (
	mostVoters   = 7 // more make every write slower and the cluster no safer
	votersSource = "etcd FAQ: an odd number, at most 7"
)

func evenOrSingle(p *checks.Pass) {
	m, gap := checks.One(p, etcd.Members)
	q, voteGap := checks.One(p, etcd.Votes)
	if gap == nil {
		gap = voteGap
	}
	if gap != nil {
		p.Unknown(etcd.Cluster, gap)
		return
	}
	who, _ := checks.One(p, etcd.WhoIsWho)
	n := q.Voters
	may := n - q.Need()
	var v *checks.Verdict
	switch {
	case !who.Complete && n > 1 && n%2 == 0:
		g := *m.Why
		g.Detail = fmt.Sprintf("%s found as pods; only the member list can confirm the count: %s", voters(n), g.Detail)
		p.Unknown(etcd.Cluster, g.With(etcd.Remedy))
		return
	case n == 1:
		v = p.Info(etcd.Cluster, "the cluster has a single voting member").
			WithEffect("that member's failure takes down the control plane")
	case n%2 == 0:
		v = p.Warn(etcd.Cluster, "an even number of voting members (%d) tolerates %s, while %d would tolerate %s", n, mayFail(may), n+1, mayFail(may+1))
	case n > mostVoters:
		v = p.Warn(etcd.Cluster, "there are too many members, since %s tolerate %s but every write waits for %d of them", voters(n), mayFail(may), q.Need())
	default:
		v = p.OK(etcd.Cluster, "%s tolerate %s", voters(n), mayFail(may))
	}
	v.SawAmount(etcd.Votes, "voters", checks.CountOf(n), checks.CountOf(mostVoters), votersSource).Measure(condition.Voters, float64(n))
}

func mayFail(n int) string {
	if n == 0 {
		return "no failure"
	}
	return checks.Count(n, "failure")
}
