package prober

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// outliveTerminal keeps the process alive for the cleanup when its terminal or the reader of its output is gone.
func outliveTerminal(ctx context.Context) (_ context.Context, release func()) {
	stop := func() {}
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
	}
	pipe := make(chan os.Signal, 1)
	signal.Notify(pipe, syscall.SIGPIPE)
	return ctx, func() { signal.Stop(pipe); stop() }
}
