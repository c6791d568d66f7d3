package situation

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// reviewLoss applies the rule for steps that lose data to what the run saw of the members.
func (x Situation) reviewLoss(s advice.Step, e recovery.RunEvidence) recovery.Loss {
	members := x.roster()
	var nodes []string
	if s.Line.Effect == effect.RebuildMember { // it runs on the member's node
		nodes = s.Place.Nodes
	}
	return recovery.ReviewLoss(s.Line.Effect, x.voters(members, e), x.subject(members, nodes))
}

// lookAtMembers returns the step that shows whether the members on some nodes still have their data. nodes may be empty.
func (x Situation) lookAtMembers(nodes []string) (advice.Step, bool) {
	unseen := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return x.hasSeen(node) || !command.Usable(node) })
	if overSSH, applies := x.RunOverSSH(unseen...); applies {
		return overSSH, true
	}
	look := checks.Remedy{
		Title:   "check whether etcd still has its data; the report there has the repair",
		Command: "{ktriage doctor --node}", Risk: checks.ReadOnly, Where: effect.EachEtcdNode,
	}
	switch {
	case len(unseen) > 0:
		look.Where, look.On = effect.Node, unseen[0]
	case len(nodes) > 0 && command.Usable(nodes[0]):
		look.Title, look.Command = "find out why etcd is not running", "{containers etcd}; {container-log etcd 50}"
		look.Where, look.On = effect.Node, nodes[0]
	}
	return x.Step(look)
}

// hasSeen reports whether the run saw a node from within.
func (r Run) hasSeen(node string) bool {
	return slices.ContainsFunc(r.views(), func(view *collectors.Snapshot) bool {
		n, away := host.Nodes.One(view)
		return away == nil && n.Name == node
	})
}

// startMachines returns the repair that comes before a step which gives up the members on some nodes.
func (x Situation) startMachines(nodes []string) (advice.Step, bool) {
	s, applies := x.Step(checks.Remedy{Risk: checks.Disruptive})
	s.What = "start " + checks.List(nodes, 7) + " again, or repair the network; etcd then returns with its data"
	return s, applies
}
