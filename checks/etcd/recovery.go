package etcd

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
)

// These remedies change nothing, so they need no confirmed cause: the recipe's own guards confirm it.
var (
	previewRemoval = checks.Remedy{
		Title:   "if its node is gone for good or will never join, preview the member's removal",
		Command: "ktriage fix etcd-member-remove --members {member} --dry-run",
		Risk:    checks.Safe,
		Effect:  effect.RemoveMember,
		Recipe:  "etcd-member-remove",
	}
	previewReplacement = checks.Remedy{
		Title:   "on the node of a member with damaged data, preview rebuilding it from the others",
		Command: "{replace-member} --dry-run",
		Risk:    checks.Safe,
		Recipe:  "etcd-member-replace",
	}
)

// replaceByHand is offered where previewReplacement is not.
var replaceByHand = checks.Remedy{
	Title: "remove the member that differs from the majority and add it again; set the --initial-cluster flags that " +
		"member add prints before you move its data directory aside",
	Command: "{remove-corrupt-member}",
	Risk:    checks.Dangerous,
}
