package remediate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// MemberRemove removes a member whose node is gone.
var MemberRemove = Recipe{
	ID:    edit.RemoveMember,
	Title: "remove an etcd member whose node is gone",
	Doc: `Saves a snapshot and removes the member in --members, given by name or ID. It refuses
if the member responds, if its peers still receive traffic from it, if its kubelet keeps
starting it, or if the others have no quorum. If the node still exists, run
etcd-member-replace there instead.`,
	Window: peerWindow,
	facts:  membershipFacts,
	plan:   planRemoval,
}

func planRemoval(p *planner) error {
	members, _ := etcd.Members.One(p.snap)
	if len(p.Options.Members) != 1 {
		return refusef(p.memberChoices(), "name exactly one member to remove with --members")
	}
	name := p.Options.Members[0]
	i := slices.IndexFunc(members.Members, func(m etcd.Member) bool {
		return m.Name == name || hex64(m.ID) == strings.TrimLeft(name, "0")
	})
	if i < 0 {
		return refusef(p.memberChoices(), "--members: there is no member %q", name)
	}
	m := members.Members[i]
	if p.status(m.Name).MemberID == m.ID {
		return refusef("if it is corrupt, run ktriage fix "+string(edit.ReplaceMember)+" on its node; to retire it, stop its etcd first",
			"%s responds: only a member that is down is removed", m.Name)
	}
	if m.Waiting != "" && !m.ReadinessStale && !p.Options.AssumeDown {
		return refusef("run ktriage doctor --ssh to see what stops it; if its node is gone nevertheless, add --assume-down",
			"%s may return with its data: its kubelet keeps starting it (%s)", m.Name, m.Waiting)
	}
	if err := p.takeSubject(Subject{Name: m.Name, PeerURLs: m.PeerURLs, ID: hex64(m.ID)}); err != nil {
		return err
	}
	if err := p.snapshotFirst(); err != nil {
		return err
	}
	p.removeSubject("it is down, and stays in the member list until it is removed",
		"none: its ID cannot return. If its node does, run ktriage fix "+string(edit.ReplaceMember)+" there")
	if left := members.Voters() - 1; !m.Learner && left < 3 {
		p.note("with %s left, any failure loses quorum: join another control-plane node soon", checks.Count(left, "voting member"))
	}
	if users := p.apiServersOf(m); len(users) > 0 {
		p.note("afterwards take %s out of --etcd-servers of %s", m.Client, checks.List(users, 5))
	}
	if command.Usable(m.Node) {
		p.note("the Node object is left alone; if the machine is gone for good: kubectl delete node %s", command.Quote(m.Node))
	}
	return nil
}

func (p *planner) memberChoices() string {
	var choices []string
	for _, m := range p.State.Members {
		state := "responds"
		if m.Version == "" {
			state = "does not respond"
		}
		choices = append(choices, fmt.Sprintf("%s (%s) %s", m.Name, m.ID, state))
	}
	return strings.Join(choices, "; ")
}
