package cli

import (
	"errors"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/fix/sequence"
)

func (a *app) fixUndo() *cobra.Command {
	f := new(editFlags)
	cmd := &cobra.Command{
		Use:   "undo [ID]",
		Short: "Undo an edit or a plan, or end an unfinished one",
		Long: `Show the diff back to what an edit replaced, ask, restore it and verify. Without
an ID, take the newest unfinished edit, or else the newest edit. A file or
object that has changed since the edit is refused. The ID of a plan undoes all
its edits, the last one first.

` + editExitCodes,
		Example: `  ktriage fix undo --list
  ktriage fix undo
  ktriage fix undo --ssh=cp-1
  ktriage fix undo 3fa9c1 --keep`,
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	f.addReach(cmd.Flags())
	f.addTransaction(cmd.Flags())
	f.addNodes(cmd.Flags())
	return a.withRun(cmd, f, func(action edit.Action) error { return a.undo(cmd, f, action.(*edit.Undo)) })
}

// undo takes back a plan if one has the ID, and otherwise an edit.
func (a *app) undo(cmd *cobra.Command, f *editFlags, undo *edit.Undo) error {
	x := a.fixer(cmd, f)
	var record *sequence.Record
	if store, err := x.PlanStore(); err == nil && f.Peer == "" {
		if record, err = store.Named(undo.ID); err != nil && !errors.Is(err, fs.ErrPermission) { // the ID may be that of an edit
			return err
		}
	}
	if record == nil {
		return x.Apply(cmd.Context(), undo, f.hosts)
	}
	loop, err := a.newLoop(x, fix.Limits{})
	if err != nil {
		return err
	}
	if _, err := x.SelectCluster(cmd.Context()); err != nil {
		return err
	}
	if undo.Keep {
		return loop.Keep(cmd.Context(), record)
	}
	return loop.Undo(cmd.Context(), record)
}
