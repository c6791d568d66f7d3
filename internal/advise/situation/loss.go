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

// lookAtMembers returns the steps that get the evidence for a withheld step. nodes are those that have it, and may be empty.
func (x Situation) lookAtMembers(withheld effect.Kind, nodes []string, e recovery.RunEvidence) (looks []advice.Step) {
	add := func(s advice.Step, applies bool) {
		if applies {
			looks = append(looks, s)
		}
	}
	members := x.roster()
	if withheld == effect.Restore && x.mayHaveUnlistedPeers(members, e) {
		add(x.Step(checks.Remedy{
			Title:   "check through the cluster's shared endpoint whether other members work; that report has the repair",
			Command: "ktriage doctor --kubeconfig {etc admin.conf}", Risk: checks.ReadOnly, Where: effect.Node, On: members[0].node,
		}))
		return looks
	}
	unseen := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return x.hasSeen(node) || !command.Usable(node) })
	add(x.RunOverSSH(unseen...))
	switch {
	case withheld == effect.Restore && (len(unseen) > 0 || len(nodes) == 0):
		add(x.Step(captureMembers))
	case len(looks) == 0:
		add(x.Step(lookAtMember(nodes, unseen)))
	}
	return looks
}

// captureMembers gets the evidence for a restore without SSH. A run on one node can show only one member to be lost.
var captureMembers = checks.Remedy{
	Title:   "if you cannot use SSH, save a capture; give all of them to one run of ktriage doctor, whose report has the repair",
	Command: `ktriage doctor --node --record "$(hostname).tar.gz"`, Risk: checks.ReadOnly, Where: effect.EachEtcdNode,
}

// lookAtMember shows whether the first of some members still has its data. It prefers a node that the run has not seen.
func lookAtMember(nodes, unseen []string) checks.Remedy {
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
	return look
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
