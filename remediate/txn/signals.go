package txn

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/ktriage/ktriage/internal/live/hangup"
)

// guard turns all that would end the process, and a failed write to the operator, into the end of the context.
func (r *Runner) guard(ctx context.Context) (_ context.Context, release func()) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	ctx, stopHangUp := hangup.Context(ctx)
	ctx, cancel := context.WithCancelCause(ctx)
	// SIGPIPE is only caught: a closed socket raises it too.
	pipe := make(chan os.Signal, 1)
	signal.Notify(pipe, syscall.SIGPIPE)
	r.Console.Stderr = watched{r.Console.Stderr, cancel}
	if r.Console.PassingTo != nil {
		r.Console.PassingTo = watched{r.Console.PassingTo, cancel}
	}
	return ctx, func() { cancel(nil); stopHangUp(); stop() } // SIGPIPE stays caught, so that the exit code tells the outcome
}

type watched struct {
	io.Writer
	cancel context.CancelCauseFunc
}

func (w watched) Write(b []byte) (int, error) {
	n, err := w.Writer.Write(b)
	if err != nil {
		w.cancel(fmt.Errorf("lost the terminal: %w", err))
	}
	return n, err
}

// interruptible returns a context that outlives ctx, until the next Ctrl-C.
func interruptible(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(context.WithoutCancel(ctx), os.Interrupt)
}
