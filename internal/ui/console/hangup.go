package console

import (
	"context"
	"os/signal"
	"syscall"
)

// UntilHangUp returns a context that ends when the terminal is gone, so that the process can clean up instead of dying.
// Under nohup, it goes on.
func UntilHangUp(ctx context.Context) (_ context.Context, stop func()) {
	if signal.Ignored(syscall.SIGHUP) {
		return ctx, func() {}
	}
	return signal.NotifyContext(ctx, syscall.SIGHUP)
}
