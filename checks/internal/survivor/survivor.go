// Package survivor has the repair of an etcd that has lost its quorum, and still has a running member.
package survivor

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// A Method is a way to save a member's data. It is a word of the command dictionary.
type Method string

const (
	// Snapshot needs a member that answers clients. One that started without quorum does not.
	Snapshot Method = "restore-survivor"
	// Copy needs the member's data directory to be known.
	Copy Method = "restore-survivor-file"
)

// Command returns the command that saves the local member's data, and prints the runbook that restores the members from it.
// It reports false if a name cannot be pasted.
func Command(members []string, method Method) (string, bool) {
	return "{" + string(method) + " " + strings.Join(members, ",") + "}", len(members) > 0 && !slices.ContainsFunc(members, isOdd)
}

func isOdd(name string) bool { return !command.Usable(name) || command.Quote(name) != name }

// Remedies replaces the restore of an unnamed snapshot among some remedies with that of a surviving member's own data.
// members names the survivors, and node is that of the one to save. The remedies are unchanged if a name cannot be pasted.
func Remedies(remedies []checks.Remedy, members []string, node string, method Method) []checks.Remedy {
	restore, ok := Command(members, method)
	i := slices.IndexFunc(remedies, func(r checks.Remedy) bool { return r.Command == "{restore-runbook}" })
	if i < 0 || !ok || isOdd(node) {
		return remedies
	}
	remedies = slices.Clone(remedies)
	remedies[i] = checks.Remedy{
		Title:   "save the surviving member's data, and print the commands that restore it without the lost members",
		Command: restore,
		Unless:  "a backup was saved after that member had lost contact with them",
		Risk:    checks.Safe, Where: effect.Node, On: node,
	}
	return remedies
}
