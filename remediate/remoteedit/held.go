package remoteedit

import (
	"context"
	"io"
	"slices"
	"sync"

	"github.com/ktriage/ktriage/remediate/txn"
)

// heldVisits are hosts that wait at their question, or have ended without one.
type heldVisits struct {
	visits  []*heldVisit
	running sync.WaitGroup
	// released is closed once each visit has its answer.
	released chan struct{}
	// notes is held while a host writes one.
	notes sync.Mutex
}

// A heldVisit is the [txn.Operator] of its host.
type heldVisit struct {
	*visit
	all *heldVisits
	// arrive says that the host has asked or ended.
	arrive         func()
	shown          txn.Shown
	isAsked, isYes bool
	ended          chan struct{}
}

// hold starts the command on some hosts, and returns once each has asked or ended. The caller must release them.
func (r *rollout) hold(ctx context.Context, hosts []int) *heldVisits {
	all := &heldVisits{released: make(chan struct{})}
	var waiting sync.WaitGroup
	for _, i := range hosts {
		waiting.Add(1)
		h := &heldVisit{visit: r.newVisit(i), all: all, arrive: sync.OnceFunc(waiting.Done), ended: make(chan struct{})}
		h.operator = h
		h.console.Stdout = &h.printed
		h.console.Stderr = notesAfterYes{h, r.console.Stderr}
		if r.console.PassingTo != nil {
			h.console.PassingTo = notesAfterYes{h, r.console.PassingTo}
		}
		all.visits = append(all.visits, h)
		all.running.Go(func() {
			defer h.arrive()
			defer close(h.ended)
			h.connect(ctx, r.sessions[i])
		})
	}
	waiting.Wait()
	return all
}

// release lets some hosts make their edits, and declines the others. It returns when all have ended.
func (all *heldVisits) release(confirmed []*heldVisit) {
	for _, h := range all.visits {
		h.isYes = slices.Contains(confirmed, h)
	}
	close(all.released)
	all.running.Wait()
}

func (h *heldVisit) Show(preview txn.Shown) error {
	h.shown = preview
	return nil
}

func (h *heldVisit) Confirm(context.Context) bool {
	h.isAsked = true
	h.arrive()
	<-h.all.released
	return h.isYes
}

func (*heldVisit) Decide(context.Context, string) bool { return false }

// notesAfterYes drops a host's notes unless its edit goes on, because its next visit would repeat them.
type notesAfterYes struct {
	from *heldVisit
	to   io.Writer
}

func (n notesAfterYes) Write(b []byte) (int, error) {
	select {
	case <-n.from.all.released:
	default:
		return len(b), nil
	}
	if !n.from.isYes {
		return len(b), nil
	}
	n.from.all.notes.Lock()
	defer n.from.all.notes.Unlock()
	return n.to.Write(b)
}
