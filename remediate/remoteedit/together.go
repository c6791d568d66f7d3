package remoteedit

import (
	"context"
	"errors"
	"slices"

	"github.com/ktriage/ktriage/internal/kube"
)

// errNotAllDown says that the hosts must take turns. Nothing was changed or printed.
var errNotAllDown = errors.New("the edit must wait for its turn on some node")

const togetherNote = "while it is down on all of these nodes, they are edited together instead"

// mayTryTogether also bounds the connections.
func (r *rollout) mayTryTogether() bool {
	return r.MayRunTogether && len(r.hosts) > 1 && len(r.hosts) <= kube.MaxControlPlane
}

// runTogether edits all hosts at once. Each waits at its question until the previews of all are known and confirmed.
func (r *rollout) runTogether(ctx context.Context) error {
	if err := r.admit(ctx); err != nil {
		return err
	}
	held := r.hold(ctx, r.allHosts())
	refusal := errNotAllDown
	if !slices.ContainsFunc(held.visits, func(h *heldVisit) bool { return !h.isAsked || !h.needsNoTurn }) {
		refusal = r.confirmAll(ctx, held.visits)
	}
	if refusal != nil {
		held.release(nil)
		return refusal
	}
	r.console.Passing(togetherNote)
	var visits []*visit
	for _, h := range held.visits {
		h.confirmation = yesTogether
		visits = append(visits, h.visit)
	}
	last := len(held.visits) - 1
	held.visits[last].awaitOthers = func() bool { return haveSucceeded(held.visits[:last]) }
	held.release(held.visits)
	return r.recordAll(visits, nil)
}

// haveSucceeded waits for the end of some visits.
func haveSucceeded(visits []*heldVisit) bool {
	return !slices.ContainsFunc(visits, func(h *heldVisit) bool {
		<-h.ended
		return h.gap != nil || h.exit.Code != 0
	})
}
