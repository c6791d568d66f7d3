package txn

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// recovering is down only at its first preview. Any write to it panics.
type recovering struct {
	Target
	previews int
}

func (r *recovering) Preview(context.Context, Direction) (Preview, error) {
	r.previews++
	return Preview{Changes: true}, nil
}

func (r *recovering) MayRunTogether() bool { return r.previews == 1 }

func TestAReplicaThatHasRecoveredIsNotEditedWithTheOthers(t *testing.T) {
	r := Runner{
		Console: console.Console{Stdout: io.Discard, Stderr: io.Discard, Now: time.Now}, Journal: journal.Dir(t.TempDir()),
		Confirm: func(context.Context) bool { return true }, IsTogether: func() bool { return true },
	}
	if err := r.Run(t.Context(), &journal.Entry{}, new(recovering)); err == nil || !strings.Contains(err.Error(), "has recovered") {
		t.Errorf("got %v, want a refusal", err)
	}
}
