package fix

import (
	"context"
	"errors"
	"fmt"

	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/gate"
)

// An admission is the [txn.Gate] of the selected cluster. If the user may not use the halt switch or the Lease,
// it lets only a person go on without them.
type admission struct {
	*Fixer
	// isUndo lets an operator take back an edit that has removed their own permissions.
	isUndo bool
}

func (a admission) CheckHalt(ctx context.Context) error { return a.decide(ctx, a.api.CheckHalt(ctx)) }
func (a admission) Lock(ctx context.Context) error      { return a.decide(ctx, a.api.Lock(ctx)) }

// decide asks once in a run. It returns any other error than a [gate.Forbidden] as it is.
func (a admission) decide(ctx context.Context, err error) error {
	forbidden, isForbidden := errors.AsType[*gate.Forbidden](err)
	switch {
	case !isForbidden:
		return err
	case a.isUndo, a.Gate.IsWaived:
		return nil
	case a.DryRun && !a.isUnattended(): // the change itself asks
		return nil
	case !a.isUnattended() && a.operator().Decide(ctx, forbidden.Error()+"; go on all the same?"):
		a.Gate.IsWaived = true
		return nil
	}
	return usererr.Hint(err, fmt.Sprintf("you need the permission to %s; or run the command on a terminal and without --yes, and decide there", forbidden.Permission))
}
