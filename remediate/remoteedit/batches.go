package remoteedit

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// nextBatch returns the hosts that are edited next, by their indexes. A batch is no larger than the number of workers on
// which the edit is proved, so 200 workers are edited in batches of 1, 1, 2, 4, 8, 10, 10 and so on.
func (r *rollout) nextBatch(left []int) []int {
	if !r.MayBatch || r.readOnly {
		return left[:1]
	}
	batch := left[:min(len(left), r.provedWorkers, edit.MaxBatch)]
	if i := slices.IndexFunc(batch, func(host int) bool { return r.goesAlone[host] }); i >= 0 {
		batch = batch[:i]
	}
	return left[:max(1, len(batch))]
}

// editBatch edits those hosts at once that say that they are workers. It returns their visits, and the other hosts, which
// are unchanged. Each of those goes alone, so that the operator sees why it has nothing to do or refuses.
func (r *rollout) editBatch(ctx context.Context, batch []int) (visits []*visit, others []int, _ error) {
	held := r.hold(ctx, batch)
	var workers []*heldVisit
	for i, h := range held.visits {
		if h.isAsked && h.isWorker {
			workers, visits = append(workers, h), append(visits, h.visit)
		} else {
			others = append(others, batch[i])
			r.goesAlone[batch[i]] = true
		}
	}
	if err := r.confirmAll(ctx, workers); err != nil {
		held.release(nil)
		return nil, batch, err
	}
	held.release(workers)
	return visits, others, nil
}

// confirmAll gets the operator's consent to every preview, or returns why no host may go on.
func (r *rollout) confirmAll(ctx context.Context, visits []*heldVisit) error {
	for _, v := range visits {
		if err := r.Operator.Show(v.shown); err != nil {
			return err
		}
		if !r.Operator.Confirm(ctx) {
			return txn.ErrNotConfirmed
		}
	}
	return nil
}
