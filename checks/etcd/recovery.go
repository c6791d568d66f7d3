package etcd

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// These remedies change nothing, so they need no confirmed cause: the recipe's own guards confirm it.
var (
	previewRemoval = checks.Remedy{
		Title:  "preview the member's removal",
		Action: command.RecipeWith(edit.RemoveMember, edit.RecipeOptions{Members: []string{"{member}"}}).DryRun(),
		Risk:   checks.Safe,
		Role:   checks.Inspect,
		Effect: effect.RemoveMember,
	}
	previewReplacement = checks.Remedy{
		Title:  "preview rebuilding a damaged member from the healthy members, on the damaged member's node",
		Action: command.ReplaceMember().DryRun(),
		Risk:   checks.Safe,
		Where:  effect.Described,
		Role:   checks.Inspect,
	}
	// previewOnItsNode is previewReplacement for a finding that names a member.
	previewOnItsNode = checks.Remedy{
		Title:  "preview rebuilding this etcd member from the other members",
		Action: command.ReplaceMember().DryRun(),
		Risk:   checks.Safe,
		Where:  effect.Node,
		Role:   checks.Inspect,
	}
)

// These repair a member whose whole machine does not answer.
var (
	reviveNode = checks.Remedy{
		Title: "start the machine of etcd member {name} again, or repair its network; the member then catches up by itself",
		Risk:  checks.Disruptive,
	}
	removeMember = checks.Remedy{
		Title:  "remove the member from etcd, so that a new node can take its place",
		Action: command.RecipeWith(edit.RemoveMember, edit.RecipeOptions{Members: []string{"{member}"}}),
		Risk:   checks.Disruptive, Effect: effect.RemoveMember,
	}
)

// replaceOdd follows previewReplacement where the members' data differs.
var replaceOdd = checks.Remedy{
	Title:  "rebuild the member that differs from the majority, on that member's node",
	Action: command.ReplaceMember(),
	Risk:   checks.Disruptive,
	Cost:   effect.Harmless,
	Where:  effect.Described,
}

// replaceByHand is offered where previewReplacement is not.
var replaceByHand = checks.Remedy{
	Title: "remove the member that differs from the majority and add it again; set the --initial-cluster flags that " +
		"member add prints before you move its data directory aside",
	Command: "{remove-corrupt-member}",
	Risk:    checks.Dangerous,
}
