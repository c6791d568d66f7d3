package objectedit

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/remediate/txn"
)

// errPausedAgain refuses the undo of a pause. The new pause may be all that keeps the owner from pruning data.
var errPausedAgain = fmt.Errorf("somebody has resumed it and paused it again, so ask them to lift that pause: %w", txn.ErrChanged)

// onlyPauses reports whether the edit makes or lifts a pause of Argo CD or Flux, and changes nothing else. It starts no rollout,
// and the paused workload may be broken until the plan's next step. So only the written fields are verified.
func (x *object) onlyPauses() bool {
	if x.Before == nil || x.After == nil {
		return false
	}
	rest := x.changedOutside(ownerchain.PauseFields...)
	return len(rest) > 0 && !slices.ContainsFunc(rest, func(f string) bool { return !slices.Contains(ownerchain.PauseLabels, f) })
}
