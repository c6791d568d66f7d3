package sequence

import (
	"context"
	"io"
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// An Engine makes one change on the selected cluster. Its error explains any result but [Changed].
type Engine func(context.Context, Call) (Result, error)

// A Call is a change, with what the plan needs to know about its course.
type Call struct {
	command.Fix
	DryRun bool
	// EditID is the ID that its edit gets, on every node.
	EditID string
	// IsUnseen says that the plan's preview could not show what the command does.
	IsUnseen bool
	// PrecedesObjectEdit says that the next step edits an object too.
	PrecedesObjectEdit bool
	Stdout             io.Writer
	Operator           txn.Operator
	// OnRecipePlan is called before a recipe starts, with the file from which it can be resumed. An error stops the recipe.
	OnRecipePlan func(file string) error
	// OnUnverified is called for each edit that is kept without being verified.
	OnUnverified func()
	// OnOutage is called if what the command edits did not work before it, on any of its nodes.
	OnOutage func()
}

// A Result is how a command has ended.
type Result int

// The results.
const (
	Changed      Result = iota // or would be, in a dry run
	Unneeded                   // there was nothing to change
	Inapplicable               // what it would change was not found, or is changed in part
	Refused                    // nothing was changed
	Restored                   // the change has failed, and was taken back
	Stopped                    // it has failed, and a part of the change may be in effect
)

func (r Result) isSuccess() bool { return r == Changed || r == Unneeded }

// undos returns what undoes the attempts at a step, the last attempt first. An undo that finds no edit is [Unneeded].
// Each is looked for on this machine and then on the nodes, because ktriage fix revert needs no login for its own node.
func (s Step) undos(scope edit.Scope) (undos []edit.Undo) {
	file, isFile := s.Fix.Action.(*edit.File)
	for _, id := range slices.Backward(s.EditIDs) {
		undos = append(undos, edit.Undo{ID: id, Scope: scope, SingleMember: isFile && file.SingleMember})
	}
	return undos
}

// places returns an undo once for this machine, and once for the step's hosts.
func (s Step) places(undo edit.Undo) []command.Fix {
	fixes := []command.Fix{{Action: &undo}}
	if hosts := s.Fix.Route.Hosts; len(hosts) > 0 {
		fixes = append(fixes, command.Fix{Action: &undo, Route: command.Route{SSH: true, Hosts: hosts}})
	}
	return fixes
}

func (s Step) undoFixes(scope edit.Scope) (fixes []command.Fix) {
	for _, undo := range s.undos(scope) {
		fixes = append(fixes, s.places(undo)...)
	}
	return fixes
}

// SingleUndos returns an undo for each edit and node that the plan may have changed, in the order in which to run them.
func (r *Record) SingleUndos() (fixes []command.Fix) {
	for _, step := range slices.Backward(r.Steps) {
		if !step.needsUndo() {
			continue
		}
		hosts := step.Fix.Route.Hosts
		for _, id := range slices.Backward(step.EditIDs) {
			undo := &edit.Undo{ID: id}
			if len(hosts) == 0 {
				fixes = append(fixes, command.Fix{Action: undo})
			}
			for _, host := range hosts {
				fixes = append(fixes, command.Fix{Action: undo, Route: command.Route{SSH: true, Hosts: []string{host}}})
			}
		}
	}
	return fixes
}
