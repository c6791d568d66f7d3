package etcd

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed split_brain.md
var splitBrainDoc string

// SplitBrain looks for endpoints that belong to different etcd clusters.
var SplitBrain = &checks.Check{
	ID:        "etcd-split-brain",
	Component: collectors.Etcd,
	Title:     "all etcd endpoints belong to one cluster",
	Doc:       splitBrainDoc,
	Observes:  condition.DataCorrupt,
	Needs:     []collectors.Any{etcd.Members, etcd.Factions, etcd.HowReached, cluster.Instances},
	Remedies:  []checks.Remedy{readRejoinGuide},
	Run:       splitBrain,
}

func splitBrain(p *checks.Pass) {
	factions, _ := checks.One(p, etcd.Factions)
	access, _ := checks.One(p, etcd.HowReached)
	pods, _ := checks.One(p, cluster.Instances)
	switch m, gap := checks.One(p, etcd.Members); {
	case gap != nil:
		p.Unknown(etcd.Cluster, gap)
	case m.Split != nil:
		p.Critical(etcd.Cluster, "there is a split brain, as %s", m.Split).Note(checks.NoteReason, "%s", listedByBoth(m.Split)).
			Observes(condition.MembershipMismatch).Flag(condition.Split).
			Saw(etcd.Members, "endpoints", m.Split[0].Endpoint+", "+m.Split[1].Endpoint, "one cluster", "").
			OnlyRemedy(rejoinSteps(m, factions, pods, m.Listed && access.Origin == etcd.Named)...)
	case len(factions) > 0:
		var sides []string
		for _, f := range factions {
			sides = append(sides, describeFaction(f))
		}
		p.Critical(etcd.Cluster, "a split brain has left %d separate clusters, one on %s", len(sides), strings.Join(sides, ", and one on ")).
			Observes(condition.MembershipMismatch).Flag(condition.Split).
			SawAmount(etcd.Factions, "clusters", checks.CountOf(len(factions)), checks.CountOf(1), "").
			OnlyRemedy(rejoinSteps(m, factions, pods, m.Listed && access.Origin == etcd.Named)...)
	case m.Lists < 2:
		p.Nothing(etcd.Cluster, "fewer than two endpoints returned a member list to compare")
	default:
		p.OK(etcd.Cluster, "the member lists of %d endpoints describe one cluster", m.Lists)
	}
}

// listedByBoth explains the members that both clusters list. It is empty if there are none.
func listedByBoth(s *etcd.Split) string {
	both := slices.DeleteFunc(slices.Clone(s[0].Members), func(name string) bool { return !slices.Contains(s[1].Members, name) })
	if len(both) == 0 {
		return ""
	}
	return "both clusters list " + checks.List(both, 5) + ", since a cluster keeps listing a member that has left it"
}

func describeFaction(f etcd.Faction) string {
	signs := []string{"leader " + cmp.Or(f.Leader, "unknown")}
	if f.ClusterID != 0 {
		signs = append(signs, fmt.Sprintf("cluster ID %x", f.ClusterID))
	}
	return fmt.Sprintf("%s (%s)", checks.List(f.Members, 5), strings.Join(signs, ", "))
}
