package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/maintain/sequence"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixUndo() *cobra.Command {
	var f editFlags
	var list, keep bool
	var scope string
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
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 || list && (keep || len(args) > 0) {
				return usererr.Usagef("expected at most one ID, or --list alone")
			}
			plan, err := a.findPlan(&f, args)
			if err != nil {
				return edited(err)
			}
			if plan != nil {
				return a.undoPlan(cmd, &f, plan, keep)
			}
			remote := remoteedit.Command{Args: args}
			if scope != "" {
				remote.Args = append(slices.Clone(args), "--"+sequence.ScopeFlag+"="+scope)
			}
			return a.onNodes(cmd, &f, remote, func(ctx context.Context) error {
				all := inScope(a.journaled(&f), sequence.Scope(scope))
				if list {
					return errors.Join(a.listEdits(all), a.listPlans(&f))
				}
				e, err := chooseEdit(all, args)
				if err != nil {
					return err
				}
				r := a.runner(&f, e.dir)
				r.ObeysHold = sequence.Scope(scope) == sequence.Unfinished
				if sequence.Scope(scope) == sequence.InEffect && !e.Stage.InEffect() {
					fmt.Fprintf(a.Stdout, "edit %s is already %s\n", e.ID, e.Stage)
					if f.nearEnd != nil {
						f.nearEnd.Verified()
					}
					return nil
				}
				if keep {
					return r.Keep(e.Entry)
				}
				t, err := a.openEdit(ctx, &f, e.Entry)
				if err != nil {
					return err
				}
				r.Gate = a.api // an object's cluster is not this node's
				return r.Undo(ctx, e.Entry, t)
			})
		},
	}
	f.addReach(cmd.Flags())
	f.addTransaction(cmd.Flags())
	f.addNodes(cmd.Flags())
	cmd.Flags().BoolVar(&list, "list", false, "list the edits")
	cmd.Flags().BoolVar(&keep, "keep", false, "end an unfinished edit, and leave the file or object as it is")
	cmd.Flags().StringVar(&scope, sequence.ScopeFlag, "", "for a plan: undo the edit only if it is in this `scope`")
	_ = cmd.Flags().MarkHidden(sequence.ScopeFlag)
	return cmd
}

// inScope leaves out the edits that a plan's undo must not find. It keeps those that are undone, so that the plan can tell
// them from an edit that is missing.
func inScope(all []journaledEdit, scope sequence.Scope) []journaledEdit {
	return slices.DeleteFunc(all, func(e journaledEdit) bool { return scope == sequence.Unfinished && !e.Stage.Unfinished() })
}

type journaledEdit struct {
	*journal.Entry
	dir journal.Dir
}

// journaled returns the edits of this node's files and of this user's objects, newest first.
func (a *app) journaled(f *editFlags) (all []journaledEdit) {
	dirs := []journal.Dir{maintain.FileJournal(f.source.HostRoot)}
	if dir, err := maintain.ObjectJournal(a.Env, f.stateDir); err == nil && f.peer == "" {
		dirs = append(dirs, dir)
	}
	for _, dir := range dirs {
		entries, err := dir.Entries()
		if errors.Is(err, fs.ErrPermission) {
			a.Note("the edits in %s are left out: only root may read them", dir)
		} else if err != nil {
			a.Note("%v", err)
		}
		for _, e := range entries {
			all = append(all, journaledEdit{e, dir})
		}
	}
	slices.SortStableFunc(all, func(x, y journaledEdit) int { return y.Created.Compare(x.Created) })
	return all
}

var errNoEdit = errors.New("there is no edit")

func chooseEdit(all []journaledEdit, id []string) (journaledEdit, error) {
	const hint = "ktriage fix undo --list shows the edits; those of a file are on its node, so add --ssh=HOST or run as root there"
	if len(id) > 0 {
		if i := slices.IndexFunc(all, func(e journaledEdit) bool { return e.ID == id[0] }); i >= 0 {
			return all[i], nil
		}
		return journaledEdit{}, usererr.Hint(fmt.Errorf("%w %q", errNoEdit, id[0]), hint)
	}
	for _, wanted := range []func(journal.Stage) bool{journal.Stage.Unfinished, journal.Stage.InEffect} {
		if i := slices.IndexFunc(all, func(e journaledEdit) bool { return wanted(e.Stage) }); i >= 0 {
			return all[i], nil
		}
	}
	return journaledEdit{}, usererr.Hint(fmt.Errorf("%w to undo", errNoEdit), hint)
}

func (a *app) listEdits(all []journaledEdit) error {
	table := layout.Table{Title: "Edit", Headings: []string{"time", "state", "file or object"}, Prose: true}
	var unfinished, running, inEffect int
	for _, e := range all {
		state := string(e.Stage)
		switch {
		case e.Running:
			state = "running"
			running++
		case e.Stage.Unfinished():
			state = "unfinished"
			unfinished++
		case e.Stage.InEffect():
			inEffect++
		}
		table.Add(e.ID, e.Created.Format(time.RFC3339), state, e.Target)
	}
	s := a.screen()
	switch {
	case unfinished > 0:
		s.Headline(layout.Warning, "WARNING", part.Counted(unfinished, "edit is", "edits are")+" unfinished")
	case running > 0:
		s.Headline(layout.Strong, "EDITS", part.Counted(running, "edit is", "edits are")+" still running")
	case len(all) == 0:
		s.Headline(layout.Strong, "EDITS", "No edits were found on this machine")
	default:
		s.Headline(layout.Strong, "EDITS", part.Counted(inEffect, "edit is", "edits are")+fmt.Sprintf(" in effect, of %d recorded", len(all)))
	}
	s.Gap()
	s.Table(table)
	return s.Print(a.Stdout) // in whole lines, for --ssh
}
