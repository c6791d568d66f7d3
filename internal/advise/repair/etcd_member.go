package repair

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
)

// IsolatedMember are the remedies for an etcd member that is cut off from a cluster which has a leader.
var IsolatedMember = []checks.Remedy{
	{
		Title:   "test the connection to a peer",
		Command: "timeout 5 openssl s_client -connect {address} </dev/null",
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	},
	{
		Title: "open the peer port in both directions, or repair the route; the member then catches up by itself",
		Risk:  checks.Disruptive,
	},
}

// SlowLink is the repair for an etcd member whose network link is the bottleneck.
var SlowLink = checks.Remedy{
	Title: "stop any traffic that saturates the node's network link, " +
		"or repair the node's route to the other etcd members",
	Risk:  checks.Disruptive,
	Where: effect.Node,
}

// MoveLeader returns the remedy that makes another member the leader of etcd.
func MoveLeader(to string) checks.Remedy {
	move := edit.NewRecipe(edit.MoveLeader)
	move.Options.To = to // so that pasting it again cannot give the leadership back
	return checks.Remedy{
		Title:  "move etcd's leadership off this member as a stopgap",
		Action: move,
		Risk:   checks.Disruptive,
	}
}
