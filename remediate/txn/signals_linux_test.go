package txn

import (
	"context"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// hungUp loses its terminal during the baseline. Any write to it panics.
type hungUp struct{ Target }

func (hungUp) Preview(context.Context, Direction) (Preview, error) {
	return Preview{Changes: true}, nil
}

func (hungUp) Exercised() []string { return nil }

func (hungUp) Baseline(ctx context.Context, _ Direction) {
	_ = syscall.Kill(os.Getpid(), syscall.SIGHUP)
	select {
	case <-ctx.Done():
	case <-time.After(time.Minute):
	}
}

func TestAnInterruptedBaselineChangesNothing(t *testing.T) {
	caught := make(chan os.Signal, 1) // as the canary does
	signal.Notify(caught, syscall.SIGHUP)
	defer signal.Stop(caught)
	r := Runner{Console: console.Console{Stdout: io.Discard, Stderr: io.Discard, Now: time.Now}, Journal: journal.Dir(t.TempDir())}
	if err := r.Run(t.Context(), &journal.Entry{}, hungUp{}); err == nil || !strings.Contains(err.Error(), "nothing was changed") {
		t.Errorf("got %v", err)
	}
}
