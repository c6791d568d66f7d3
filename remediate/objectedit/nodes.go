package objectedit

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// PlanNodes plans the same changes to several Nodes as one edit. It leaves out a Node that has them already.
func (c *Cluster) PlanNodes(ctx context.Context, n *edit.Nodes) (*Edit, error) {
	var planned []*object
	var names []string
	for _, name := range n.Names {
		if slices.Contains(names, name) {
			continue
		}
		// A revert accepts that some of its changes have no effect.
		e, err := c.Plan(ctx, &edit.Object{Resource: "nodes", Name: name, Changes: n.Changes, Revert: &edit.Revert{}})
		if errors.Is(err, txn.ErrNoChange) {
			continue
		}
		if err != nil {
			return nil, err
		}
		planned = append(planned, e.Objects...)
		names = append(names, name)
	}
	if len(planned) == 0 {
		return nil, fmt.Errorf("%s: %w", checks.List(n.Names, 3), txn.ErrNoChange)
	}
	return c.newEdit("Node "+checks.List(names, 3), "", planned...), nil
}
