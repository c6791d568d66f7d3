package fileedit

import (
	"context"
	"errors"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// planRenewal reads the node's certificates, and plans to issue them again. It needs no diagnosis.
func (c *credentialsEdit) planRenewal(ctx context.Context, f *edit.File) error {
	if len(f.Changes) > 1 {
		return errors.New("a renewal cannot be combined with other changes")
	}
	if err := c.node.checkNoUnfinishedEdit(anyProgram); err != nil {
		return err
	}
	files := machine.DescribeFiles(machine.Config{Root: string(c.node.root)})
	node := pki.Of(c.node.found, files, host.Tails{}, time.Now())
	if node == nil {
		return errors.New("kubeadm has not set up this node")
	}
	plan, err := node.PlanRenewal()
	if err != nil {
		return usererr.Hint(err, "ktriage doctor on this node shows the repair")
	}
	for _, skipped := range plan.Refused {
		c.notes = append(c.notes, "WARNING: a file is not renewed, because "+skipped.Reason)
	}
	return c.planRequests(ctx, plan.Edit())
}
