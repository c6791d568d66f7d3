package etcd

import (
	"cmp"
	_ "embed"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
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
	Needs:     []collectors.Any{etcd.Members, etcd.Factions},
	Remedies: []checks.Remedy{
		{Title: "compare the member lists", Command: "{etcdctl} member list -w table", Risk: checks.ReadOnly, Where: effect.EachEtcdNode},
		{Title: "read how to rejoin the members without losing the newer data", Command: "ktriage explain etcd-split-brain", Risk: checks.ReadOnly},
	},
	Run: splitBrain,
}

func splitBrain(p *checks.Pass) {
	factions, _ := checks.One(p, etcd.Factions)
	switch m, gap := checks.One(p, etcd.Members); {
	case gap != nil:
		p.Unknown(etcd.Cluster, gap)
	case m.Split != nil:
		p.Critical(etcd.Cluster, "split brain: %s", m.Split).Observes(condition.MembershipMismatch).Flag(condition.Split).
			Saw(etcd.Members, "endpoints", m.Split[0].Endpoint+", "+m.Split[1].Endpoint, "one cluster", "").
			Remedy(oddSide(factions, len(m.Members))...)
	case len(factions) > 0:
		var sides []string
		for _, f := range factions {
			sides = append(sides, describeFaction(f))
		}
		p.Critical(etcd.Cluster, "split brain: %s are separate etcd clusters", strings.Join(sides, " and ")).
			Observes(condition.MembershipMismatch).Flag(condition.Split).
			Saw(etcd.Factions, "clusters", fmt.Sprint(len(factions)), "1", "").
			Remedy(oddSide(factions, len(m.Members))...)
	case m.Lists < 2:
		p.Nothing(etcd.Cluster, "fewer than two endpoints returned a member list to compare")
	default:
		p.OK(etcd.Cluster, "the member lists of %d endpoints describe one cluster", m.Lists)
	}
}

func describeFaction(f etcd.Faction) string {
	signs := []string{"leader " + cmp.Or(f.Leader, "unknown")}
	if f.ClusterID != 0 {
		signs = append(signs, fmt.Sprintf("cluster ID %x", f.ClusterID))
	}
	return fmt.Sprintf("%s (%s)", checks.List(f.Members, 5), strings.Join(signs, ", "))
}

// oddSide names the members outside the majority. Only the data can tell which side to keep.
func oddSide(factions []etcd.Faction, members int) []checks.Remedy {
	if len(factions) == 0 {
		return nil
	}
	title := "no side is known to have a majority: save a snapshot of each, and compare their data before you choose one"
	if most := factions[0].Members; 2*len(most) > members {
		var odd []string
		for _, f := range factions[1:] {
			odd = append(odd, f.Members...)
		}
		title = fmt.Sprintf("save a snapshot of each side; if the majority (%s) has the cluster's data, rejoin %s to it",
			checks.List(most, 5), checks.List(odd, 5))
	}
	return []checks.Remedy{{Title: title, Command: "ktriage explain etcd-split-brain", Risk: checks.ReadOnly, Role: checks.Repair, Manual: true}}
}
