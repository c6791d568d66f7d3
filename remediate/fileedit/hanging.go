package fileedit

import (
	"context"
	"errors"
	"net/http"
	"sync"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/remediate/exercise"
)

// A hangList keeps an edit from waiting again and again for a part that does not answer, such as etcd without quorum.
//
// After a question has timed out, it is repeated in the background, each time with the whole timeout. Until one of those
// gets any answer, the part still hangs. So the result is never older than that of a question which was asked in place.
type hangList struct{ timeouts sync.Map }

// mostRepeats ends the questions in the background after about a minute. The next one is then asked in place.
const mostRepeats = 12

// ask returns the result of a question, or at once the timeout of a part that still hangs.
func (h *hangList) ask(ctx context.Context, part string, question func(context.Context) error) error {
	if err := h.timeoutOf(part); err != nil {
		return err
	}
	err := question(ctx)
	if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
		return err
	}
	if _, isAsked := h.timeouts.LoadOrStore(part, err); !isAsked {
		go h.repeat(context.WithoutCancel(ctx), part, question)
	}
	return err
}

func (h *hangList) repeat(ctx context.Context, part string, question func(context.Context) error) {
	defer h.timeouts.Delete(part)
	for range mostRepeats {
		if !errors.Is(question(ctx), context.DeadlineExceeded) {
			return
		}
	}
}

// timeoutOf returns nil unless a part hangs.
func (h *hangList) timeoutOf(part string) error {
	stored, _ := h.timeouts.Load(part)
	err, _ := stored.(error)
	return err
}

// identityUnlessHanging is [Node.identity], but each request fails at once while the API server does not even answer /api.
func (n *Node) identityUnlessHanging(identity exercise.Identity) (*rest.Config, error) {
	config, err := n.identity(identity)
	if timeout := n.hanging.timeoutOf(access(n.kubeconfigOf(identity))); err == nil && timeout != nil {
		config.Wrap(func(http.RoundTripper) http.RoundTripper { return failingTransport{timeout} })
	}
	return config, err
}

type failingTransport struct{ err error }

func (t failingTransport) RoundTrip(*http.Request) (*http.Response, error) { return nil, t.err }
