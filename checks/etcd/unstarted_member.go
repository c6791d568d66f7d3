package etcd

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed unstarted_member.md
var unstartedMemberDoc string

// UnstartedMember looks for members that were added and never came: they count
// in the quorum and cannot vote.
var UnstartedMember = &checks.Check{
	ID:        "etcd-unstarted-member",
	Component: collectors.Etcd,
	Title:     "every etcd member that was added has started",
	Doc:       unstartedMemberDoc,
	Observes:  condition.MemberUnstarted,
	Needs:     []collectors.Any{etcd.Members, etcd.WhoIsWho, etcd.PeerMetrics},
	Remedies: []checks.Remedy{
		{
			Title:   "show the member list; an unstarted member has an ID but no name",
			Command: "{ktriage etcd status}",
			Risk:    checks.ReadOnly,
		},
		previewRemoval,
		{
			Title:  "remove the unstarted member; that member has no data, and can be added again when its node is ready",
			Action: command.RecipeWith(edit.RemoveMember, edit.RecipeOptions{Members: []string{"{member}"}}),
			Risk:   checks.Disruptive,
			Cost:   effect.Harmless,
			Effect: effect.RemoveMember,
		},
	},
	Run: unstartedMember,
}

func unstartedMember(p *checks.Pass) {
	m, gap := checks.One(p, etcd.Members)
	if gap != nil {
		p.Unknown(etcd.Cluster, gap)
		return
	}
	who, _ := checks.One(p, etcd.WhoIsWho)
	if !who.Complete {
		g := *m.Why
		g.Detail = "needs the member list, or metrics of etcd 3.6 or later: " + g.Detail
		for _, x := range m.Members {
			if _, gap := checks.Of(p, etcd.PeerMetrics, x.Target()); gap != nil {
				g.Cause = gap
			}
		}
		p.Unknown(etcd.Cluster, g.With(etcd.Remedy))
		return
	}
	found := false
	for _, id := range who.Extra {
		found = true
		p.Unknown(collectors.Target{Component: collectors.Etcd, Name: fmt.Sprintf("%x", id)},
			collectors.Gapf(collectors.NotAsked, "the member has no pod; only the member list shows whether it ever started").With(etcd.Remedy))
	}
	for _, x := range m.Members {
		if x.Started {
			continue
		}
		found = true
		what := "the member counts towards quorum although it is not running"
		judge := p.Warn
		if x.Learner {
			what, judge = "the member is a learner, so it does not affect quorum", p.Info
		}
		judge(x.Target(), "was added and never started").SaidOf(memberRef(x.Target())).WithEffect("%s", what).
			Saw(etcd.Members, "name", "none", "", "")
	}
	if !found {
		p.OK(etcd.Cluster, "%s, all started", checks.Count(len(m.Members), "member"))
	}
}
