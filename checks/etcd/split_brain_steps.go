package etcd

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A side is one of several clusters.
type side struct {
	members  []string
	endpoint string // of one of them
}

// sidesOf returns the clusters, the largest first, and how many members there are in all.
func sidesOf(m etcd.Membership, factions []etcd.Faction) (sides []side, total int) {
	for _, f := range factions {
		sides = append(sides, side{f.Members, memberNamed(m, cmp.Or(f.Leader, f.Members[0])).Client})
	}
	if sides == nil && m.Split != nil {
		large, small := m.Split[0], m.Split[1]
		if len(large.Members) < len(small.Members) {
			large, small = small, large
		}
		// A cluster goes on listing the members that left it.
		stayed := slices.DeleteFunc(slices.Clone(large.Members), func(name string) bool { return slices.Contains(small.Members, name) })
		if len(stayed) == 0 {
			stayed = large.Members
		}
		sides = []side{{stayed, large.Endpoint}, {small.Members, small.Endpoint}}
	}
	for _, s := range sides {
		total += len(s.members)
	}
	return sides, max(total, len(m.Members))
}

func memberNamed(m etcd.Membership, name string) etcd.Member {
	if i := slices.IndexFunc(m.Members, func(x etcd.Member) bool { return x.Name == name }); i >= 0 {
		return m.Members[i]
	}
	return etcd.Member{Name: name}
}

// source returns the member at the side's endpoint. The side may still list one that now serves another's data.
func (s side) source(m etcd.Membership) etcd.Member {
	for _, x := range m.Members {
		if x.Client == s.endpoint && slices.Contains(s.members, x.Name) {
			return x
		}
	}
	return memberNamed(m, s.members[0])
}

// plainWord matches the names and addresses that can be put into a template.
var plainWord = lazyregexp.New(`^(\w[-.\w]*|\[[0-9a-fA-F:.]+\])(:\d+)?$`)

func (s side) printable() bool {
	return len(s.members) > 0 && !slices.ContainsFunc(append([]string{s.endpoint}, s.members...), func(w string) bool { return !plainWord().MatchString(w) })
}

func (s side) flag() string {
	if strings.Contains(s.endpoint, "[") {
		return "--etcd-endpoints '" + s.endpoint + "'"
	}
	return "--etcd-endpoints " + s.endpoint
}

// rejoinSteps saves every side, and then rejoins the others to the majority. Only the operator can tell whether the
// majority has the data to keep. With reached, etcd answers where ktriage ran.
func rejoinSteps(m etcd.Membership, factions []etcd.Faction, pods []cluster.Instance, reached bool) (steps []checks.Remedy) {
	sides, total := sidesOf(m, factions)
	if slices.ContainsFunc(sides, func(s side) bool { return !s.printable() }) {
		return []checks.Remedy{readRejoinGuide}
	}
	for i, s := range sides {
		from := s.source(m)
		snapshot := edit.NewRecipe(edit.SaveSnapshot)
		snapshot.Options.Members = []string{from.Name}
		snapshot.Access = edit.Access{Kubeconfig: "/dev/null", Endpoints: []string{s.endpoint}}
		save := checks.Remedy{
			Title:  "save a snapshot of the etcd cluster on " + checks.List(s.members, 5),
			Action: &command.Template{Action: snapshot},
			Risk:   checks.Safe, Cost: effect.Harmless, Then: i > 0,
		}
		if !reached {
			save.Where, save.On = effect.Node, cmp.Or(from.Node, from.Name)
		}
		steps = append(steps, save)
	}
	guide, kept := readRejoinGuide, sides[0]
	guide.Then = true
	// A member list names dead members too, so only a side that was seen with its leader has a majority.
	if len(factions) == 0 || factions[0].Leader == "" || 2*len(kept.members) <= total {
		guide.Title, guide.Role = "choose which etcd cluster to keep, and rejoin the other members to it; no cluster is known to have a majority", checks.Repair
		guide.Risk, guide.Cost = checks.Disruptive, effect.Cost{GivesUp: "the writes that exist only in the clusters that you do not keep"}
		return append(steps, guide)
	}
	var odd []string
	for _, s := range sides[1:] {
		odd = append(odd, s.members...)
	}
	right := "the majority (" + checks.List(kept.members, 5) + ") has the data to keep"
	guide.Title, guide.If, guide.Command = "rejoin "+checks.List(odd, 5)+" to the cluster that you keep; writes that the kept cluster lacks are lost", right, "{rejoin-guide}"
	if len(odd) > 1 { // all of them must stop before the first rejoins
		guide.Command, guide.Role, guide.Risk = readRejoinGuide.Command, checks.Repair, checks.Disruptive
		return append(steps, guide)
	}
	name := odd[0]
	node := cmp.Or(memberNamed(m, name).Node, name)
	// Pasted again after the rejoin, the step must not stop a healthy voter.
	both := side{endpoint: kept.endpoint + "," + sides[1].endpoint}
	stop := "(ktriage doctor --only etcd-split-brain --fail-on critical --window 1s --kubeconfig /dev/null " + both.flag() + " >/dev/null; test $? != 2 || {stop-member " + name + "})"
	return append(steps, guide, checks.Remedy{
		Title:   "stop etcd member " + name + ", and rejoin it to the cluster that you keep",
		Command: stop + " && {replace-member} " + kept.flag() + " --members " + name + " --discard-local-writes",
		Risk:    checks.Dangerous, Effect: effect.RebuildMember, If: right, Then: true, Where: effect.Node, On: node,
		Cost: effect.Cost{GivesUp: "the writes that only " + name + " has (they remain in its snapshot)"},
	}, restartClientsOf(node, pods))
}

// restartClientsOf restarts the API servers that may have used the member on a node.
func restartClientsOf(node string, pods []cluster.Instance) checks.Remedy {
	restart := checks.Remedy{
		Title:   "restart kube-apiserver, whose watch cache may still hold the discarded data",
		Command: "{restart kube-apiserver}",
		Risk:    checks.Disruptive, Cost: effect.Harmless, Then: true, Where: effect.Node,
	}
	var nodes []string
	for _, pod := range pods {
		if pod.Role == cluster.RoleAPIServer && (pod.Node == node || pod.UsesRemoteEtcd()) {
			nodes = append(nodes, pod.Node)
		}
	}
	if !slices.Contains(nodes, node) { // a mirror pod may be only in the other data
		restart.Title += "; also restart every other API server that used the etcd member on " + node
	}
	if len(nodes) == 0 {
		nodes, restart.If = []string{node}, "an API server used that member"
	}
	slices.Sort(nodes)
	restart.On = strings.Join(slices.Compact(nodes), ",")
	return restart
}

var readRejoinGuide = checks.Remedy{
	Title: "read how to rejoin the members without losing the newer data", Command: "ktriage explain etcd-split-brain", Risk: checks.ReadOnly,
}
