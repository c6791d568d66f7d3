package remediate

import "github.com/ktriage/ktriage/internal/edit"

// Lead lets another member lead.
var Lead = Recipe{
	ID:    edit.MoveLeader,
	Title: "transfer etcd leadership without an election",
	Doc: `Transfers leadership to the member in --to, or to the one with the best disk and peer RTT,
and confirms it with every member. Use it before rebooting the leader's node, or if its
disk or network is slow. The next leader must have caught up and must not be slow.`,
	Window: peerWindow,
	plan: func(p *planner) error {
		to := p.Options.To
		switch _, ok := p.State.Member(to); {
		case p.State.Leader == "":
			return refusef("see ktriage doctor", "the members do not agree on a leader")
		case len(p.State.Members) == 1:
			p.note("there is no other member")
			return nil
		case to != "" && !ok:
			return refusef("see etcdctl member list", "--to: there is no member %q", to)
		case to == p.State.Leader:
			p.note("%s is already the leader", to)
			return nil
		}
		if to == "" {
			var err error
			if to, err = p.successor(p.State.Leader, ""); err != nil {
				return err
			}
		}
		p.move(to, "explicitly requested")
		return nil
	},
}
