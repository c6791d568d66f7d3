package prober

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/ktriage/ktriage/internal/live/hangup"
)

// outliveTerminal keeps the process alive for the cleanup when its terminal or the reader of its output is gone.
func outliveTerminal(ctx context.Context) (_ context.Context, release func()) {
	ctx, stop := hangup.Context(ctx)
	pipe := make(chan os.Signal, 1)
	signal.Notify(pipe, syscall.SIGPIPE)
	return ctx, func() { signal.Stop(pipe); stop() }
}
