// Package hangup lets a change be cleaned up after its terminal is gone.
package hangup

import (
	"context"
	"os/signal"
	"syscall"
)

// Context returns one that ends on SIGHUP, which then no longer ends the process.
// Under nohup, it goes on.
func Context(ctx context.Context) (_ context.Context, stop func()) {
	if signal.Ignored(syscall.SIGHUP) {
		return ctx, func() {}
	}
	return signal.NotifyContext(ctx, syscall.SIGHUP)
}
