// Package survivor has the repair of an etcd that has lost its quorum, and still has a running member.
package survivor

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// Remedies replaces the restore of an unnamed snapshot among some remedies with that of a surviving member's own data.
// members names the survivors, and node is that of the one to save. The remedies are unchanged if a name cannot be pasted.
func Remedies(remedies []checks.Remedy, members []string, node string) []checks.Remedy {
	isOdd := func(name string) bool { return !command.Usable(name) || command.Quote(name) != name }
	i := slices.IndexFunc(remedies, func(r checks.Remedy) bool { return r.Command == "{restore-runbook}" })
	if i < 0 || len(members) == 0 || isOdd(node) || slices.ContainsFunc(members, isOdd) {
		return remedies
	}
	remedies = slices.Clone(remedies)
	remedies[i] = checks.Remedy{
		Title:   "save the surviving member's data, and print the commands that restore it without the lost members",
		Command: "{restore-survivor " + strings.Join(members, ",") + "}",
		If:      "the other members cannot be started again",
		Unless:  "a backup was saved after that member had lost contact with them",
		Risk:    checks.Safe, Where: effect.Node, On: node,
	}
	return remedies
}
