package fileedit

import (
	"context"
	"errors"
	"sync"
	"time"
)

// askAgainWithin is how long a part that has just hung may take to answer.
const askAgainWithin = time.Second

// hungParts keeps an edit from waiting for the same parts in each of its looks before the write.
// For example, an API server without etcd accepts a connection, and never answers.
type hungParts struct {
	names sync.Map
	// isWritten ends the shorter waits, so that a slow part cannot fail the verification.
	isWritten bool
}

// ask asks a part. It gives little time to one whose last answer did not come.
func (h *hungParts) ask(ctx context.Context, name string, question func(context.Context) error) error {
	if _, hasHung := h.names.LoadAndDelete(name); hasHung && !h.isWritten {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, askAgainWithin)
		defer cancel()
	}
	err := question(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		h.names.Store(name, true)
	}
	return err
}
