package fileedit

import (
	"context"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate/txn"
)

// Target returns the journal's name for what f edits.
func (n *Node) Target(f *edit.File) string {
	e, err := n.newEdit(f.Kind)
	if err != nil { // Plan reports it
		return string(f.Kind)
	}
	return e.kind.target(f)
}

// Plan reads the files and computes their new content.
func (n *Node) Plan(ctx context.Context, f *edit.File) (*Edit, error) {
	if err := n.editable(); err != nil {
		return nil, err
	}
	if err := n.checkRevert(f.Revert); err != nil {
		return nil, err
	}
	e, err := n.newEdit(f.Kind)
	if err != nil {
		return nil, err
	}
	e.Entry = &journal.Entry{Kind: journal.File, Target: e.kind.target(f)}
	if err := e.kind.plan(ctx, f); err != nil {
		return nil, err
	}
	if !e.kind.hasEffect() {
		return nil, fmt.Errorf("%s: %w", e.Entry.Target, txn.ErrNoChange)
	}
	return e, nil
}

func hasOp(f *edit.File, op edit.Op) bool {
	return slices.ContainsFunc(f.Changes, func(c edit.Change) bool { return c.Op == op })
}
