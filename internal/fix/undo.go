package fix

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/remoteedit"
	"github.com/ktriage/ktriage/remediate/txn"
)

func (x *Fixer) undo(ctx context.Context, u *edit.Undo) error {
	x.AllowSingleMember = x.AllowSingleMember || u.SingleMember
	x.namesEdit = u.ID != "" || u.List
	remote := remoteedit.Command{Name: "fix undo", Args: u.Args()[2:]}
	return x.onNodes(ctx, remote, u, func(ctx context.Context) error {
		all := inScope(x.journaled(), u.Scope)
		if u.List {
			return errors.Join(x.listEdits(all), x.listPlans())
		}
		e, err := chooseEdit(all, u.ID)
		if err != nil {
			return err
		}
		r := x.runner(e.dir)
		r.ObeysHold = u.Scope == edit.Unfinished
		if u.Scope == edit.InEffect && !e.Stage.InEffect() {
			fmt.Fprintf(x.Stdout, "edit %s is already %s\n", e.ID, e.Stage)
			x.reportVerified()
			return nil
		}
		if u.Keep {
			return r.Keep(e.Entry)
		}
		t, err := x.openEdit(ctx, e.Entry)
		if err != nil {
			return err
		}
		r.Gate = admission{Fixer: x, isUndo: !r.ObeysHold}
		return r.Undo(ctx, e.Entry, t)
	})
}

// openEdit returns the target of a journal entry, for an undo.
func (x *Fixer) openEdit(ctx context.Context, e *journal.Entry) (txn.Target, error) {
	switch e.Kind {
	case journal.File, journal.Revert:
		return x.editedNode().Open(e)
	case journal.Object:
		c, _, err := x.openCluster(ctx)
		if err != nil {
			return nil, err
		}
		opened, err := c.Open(e)
		if err != nil {
			return nil, err
		}
		opened.Detail = x.objectDetail()
		return opened, nil
	}
	return nil, fmt.Errorf("edit %s is of the unknown kind %q", e.ID, e.Kind)
}

// inScope leaves out the edits that a plan's undo must not find. It keeps those that are undone, so that the plan can tell
// them from an edit that is missing.
func inScope(all []journaledEdit, scope edit.Scope) []journaledEdit {
	return slices.DeleteFunc(all, func(e journaledEdit) bool { return scope == edit.Unfinished && !e.Stage.Unfinished() })
}

type journaledEdit struct {
	*journal.Entry
	dir journal.Dir
}

// journaled returns the edits of this node's files and of this user's objects, newest first.
func (x *Fixer) journaled() (all []journaledEdit) {
	dirs := []journal.Dir{FileJournal(x.Source.HostRoot)}
	if dir, err := ObjectJournal(x.Env, x.StateDirectory); err == nil && x.Peer == "" {
		dirs = append(dirs, dir)
	}
	for _, dir := range dirs {
		entries, err := dir.Entries()
		if errors.Is(err, fs.ErrPermission) {
			x.Note("the edits in %s are left out: only root may read them", dir)
		} else if err != nil {
			x.Note("%v", err)
		}
		for _, e := range entries {
			all = append(all, journaledEdit{e, dir})
		}
	}
	slices.SortStableFunc(all, func(a, b journaledEdit) int { return b.Created.Compare(a.Created) })
	return all
}

var errNoEdit = errors.New("there is no edit")

func chooseEdit(all []journaledEdit, id string) (journaledEdit, error) {
	const hint = "ktriage fix undo --list shows the edits; those of a file are on its node, so add --ssh=HOST or run as root there"
	if id != "" {
		if i := slices.IndexFunc(all, func(e journaledEdit) bool { return e.ID == id }); i >= 0 {
			return all[i], nil
		}
		return journaledEdit{}, usererr.Hint(fmt.Errorf("%w %q", errNoEdit, id), hint)
	}
	for _, wanted := range []func(journal.Stage) bool{journal.Stage.Unfinished, journal.Stage.InEffect} {
		if i := slices.IndexFunc(all, func(e journaledEdit) bool { return wanted(e.Stage) }); i >= 0 {
			return all[i], nil
		}
	}
	return journaledEdit{}, usererr.Hint(fmt.Errorf("%w to undo", errNoEdit), hint)
}
