package remoteedit

import (
	"context"
	"errors"
	"slices"
)

// errNotAllDown says that the hosts must take turns. Nothing was changed or printed.
var errNotAllDown = errors.New("the edit is not a rescue on every node")

// runTogether edits all hosts at once. Each waits at its question until the previews of all are known and confirmed.
func (r *rollout) runTogether(ctx context.Context) error {
	if err := r.admit(ctx); err != nil {
		return err
	}
	held := r.hold(ctx, r.allHosts())
	refusal := errNotAllDown
	if !slices.ContainsFunc(held.visits, func(h *heldVisit) bool { return !h.isAsked || !h.shown.IsRescue }) {
		refusal = r.confirmAll(ctx, held.visits)
	}
	if refusal != nil {
		held.release(nil)
		return refusal
	}
	r.console.Passing("all nodes are down, so they are edited together")
	held.release(held.visits)
	var visits []*visit
	for _, h := range held.visits {
		visits = append(visits, h.visit)
	}
	return r.recordAll(visits, nil)
}
