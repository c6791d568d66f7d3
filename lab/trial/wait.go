package trial

import (
	"context"
	"time"
)

// Sleep returns early, with an error, if the run is interrupted.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}

// SecondsSince is the time that has passed, as results store it.
func SecondsSince(start time.Time) int { return int(time.Since(start).Seconds()) }
