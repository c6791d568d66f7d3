package etcd

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
)

// These remedies change nothing, so they need no confirmed cause: the recipe's own guards confirm it.
var (
	previewRemoval = checks.Remedy{
		Title:   "preview the member's removal",
		When:    effect.NodeGone,
		Command: "{ktriage fix etcd-member-remove --members {member} --dry-run}",
		Risk:    checks.Safe,
		Role:    checks.Inspect,
		Effect:  effect.RemoveMember,
		Recipe:  "etcd-member-remove",
	}
	previewReplacement = checks.Remedy{
		Title:   "preview rebuilding a damaged member from the healthy members, on the damaged member's node",
		Command: "{replace-member} --dry-run",
		Risk:    checks.Safe,
		Where:   effect.Described,
		Role:    checks.Inspect,
		Recipe:  "etcd-member-replace",
	}
	// previewIfDamaged is previewReplacement for a finding that names a member and shows no damage.
	previewIfDamaged = checks.Remedy{
		Title:   "preview rebuilding this etcd member from the other members",
		If:      "the member's data is damaged",
		Command: "{replace-member} --dry-run",
		Risk:    checks.Safe,
		Where:   effect.Node,
		Role:    checks.Inspect,
		Recipe:  "etcd-member-replace",
	}
)

// These repair a member whose whole machine does not answer.
var (
	reviveNode = checks.Remedy{
		Title: "start the machine of etcd member {name} again, or repair its network; the member then catches up by itself",
		Risk:  checks.Disruptive,
	}
	removeMember = checks.Remedy{
		Title:   "remove the member from etcd, so that a new node can take its place",
		Command: "{ktriage fix etcd-member-remove --members {member}}",
		When:    effect.NodeGone,
		Risk:    checks.Disruptive, Effect: effect.RemoveMember, Recipe: "etcd-member-remove",
	}
)

// replaceOdd follows previewReplacement where the members' data differs.
var replaceOdd = checks.Remedy{
	Title:   "rebuild the member that differs from the majority, on that member's node; the command shows its plan first",
	Command: "{replace-member}",
	Risk:    checks.Disruptive,
	Cost:    effect.Harmless,
	Where:   effect.Described,
	Recipe:  "etcd-member-replace",
}

// replaceByHand is offered where previewReplacement is not.
var replaceByHand = checks.Remedy{
	Title: "remove the member that differs from the majority and add it again; set the --initial-cluster flags that " +
		"member add prints before you move its data directory aside",
	Command: "{remove-corrupt-member}",
	Risk:    checks.Dangerous,
}
