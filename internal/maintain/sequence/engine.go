package sequence

import (
	"context"
	"io"
	"slices"

	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// An Engine runs one command of ktriage on the selected cluster. Its error explains any result but [Changed].
type Engine func(context.Context, Call) (Result, error)

// A Call is a command, with what the plan needs to know about its course.
type Call struct {
	Args command.Args
	// EditID is the ID that its edit gets, on every node.
	EditID string
	// IsUnseen says that the plan's preview could not show what the command does.
	IsUnseen bool
	Stdout   io.Writer
	Proxy    console.Proxy
	// OnRecipePlan is called before a recipe starts, with the file from which it can be resumed. An error stops the recipe.
	OnRecipePlan func(file string) error
	// OnRecipeSteps is called with the number of steps that a recipe has planned, before it asks.
	OnRecipeSteps func(count int)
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

// A Scope selects the edits on which ktriage fix undo acts. An undo that finds no edit is [Unneeded].
// With InEffect, one that is already undone counts as [Changed].
type Scope string

// The scopes.
const (
	Unfinished Scope = "unfinished"
	InEffect   Scope = "in-effect"
)

// The hidden flags of ktriage fix with which a plan names an edit, and limits an undo to a Scope.
const (
	EditIDFlag = "plan-edit"
	ScopeFlag  = "plan-scope"
)

// undoCommands returns the commands that undo the attempts at a step, the last attempt first.
// Each is looked for on this machine and then on the nodes, because ktriage fix revert needs no login for its own node.
func (s Step) undoCommands(scope Scope) (commands []command.Args) {
	for _, id := range slices.Backward(s.EditIDs) {
		undo := command.Args{"fix", "undo", id, "--" + ScopeFlag + "=" + string(scope)}
		if s.Args.Has("allow-single-member") {
			undo = undo.With("--allow-single-member")
		}
		commands = append(commands, undo)
		if hosts := s.Args.Route().Hosts; len(hosts) > 0 {
			commands = append(commands, undo.With(command.Route{Hosts: hosts}.Flags()...))
		}
	}
	return commands
}

// SingleUndos returns a command for each edit and node that the plan may have changed, in the order of an undo.
func (r *Record) SingleUndos() (commands []command.Args) {
	for _, step := range slices.Backward(r.Steps) {
		if !step.needsUndo() {
			continue
		}
		hosts := step.Args.Route().Hosts
		for _, id := range slices.Backward(step.EditIDs) {
			undo := command.Args{"fix", "undo", id}
			if len(hosts) == 0 {
				commands = append(commands, undo)
			}
			for _, host := range hosts {
				commands = append(commands, undo.With("--ssh="+host))
			}
		}
	}
	return commands
}
