package fileedit

import (
	"context"
	"errors"
	"sync"
)

// A hangList keeps an edit from waiting again and again for a part that does not answer, such as etcd without quorum.
//
// After a question has timed out, it is repeated in the background, each time with the whole timeout. One timeout may be
// a stall, so the part counts as hanging from the second until any answer. That result is never older than the result of
// a question which was asked in place.
type hangList struct {
	repeated sync.Map // the parts that are asked in the background
	timeouts sync.Map // the errors of those that hang
}

// mostRepeats ends the questions in the background after about a minute. The next one is then asked in place.
const mostRepeats = 12

// ask returns the result of a question, or at once the timeout of a part that still hangs.
func (h *hangList) ask(ctx context.Context, part string, question func(context.Context) error) error {
	if timeout, hangs := h.timeouts.Load(part); hangs {
		return timeout.(error)
	}
	err := question(ctx)
	if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
		return err
	}
	if _, isRepeated := h.repeated.LoadOrStore(part, true); !isRepeated {
		go h.repeat(context.WithoutCancel(ctx), part, question)
	}
	return err
}

func (h *hangList) repeat(ctx context.Context, part string, question func(context.Context) error) {
	defer h.repeated.Delete(part)
	defer h.timeouts.Delete(part)
	for range mostRepeats {
		err := question(ctx)
		if !errors.Is(err, context.DeadlineExceeded) {
			return
		}
		h.timeouts.Store(part, err)
	}
}
