package fix

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/ui/console"
)

func TestOnlyASlowStepWritesItsProgressToAFile(t *testing.T) {
	var log strings.Builder
	var now time.Time
	plan := console.Console{Stderr: &log, Now: func() time.Time { return now }}
	step := plan
	progress := follow(&step, &plan)
	step.Passing("applied")
	step.Note("a test pod may remain")
	now = now.Add(quietTime)
	step.Passing("restoring")
	step.Passing("restored")
	step.Note("hint: end it")
	if got, want := log.String(), "ktriage: restoring\n"; got != want {
		t.Errorf("it wrote %q, want %q", got, want)
	}
	if got, want := progress.kept(), "a test pod may remain\nhint: end it"; got != want {
		t.Errorf("it kept %q, want %q", got, want)
	}
}
