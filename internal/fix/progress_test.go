package fix

import (
	"fmt"
	"io"
	"testing"

	"github.com/ktriage/ktriage/internal/ui/console"
)

func TestTheErrorOfANodeOutlastsTheProgressLine(t *testing.T) {
	w := &progressWriter{to: &console.Console{Stderr: io.Discard}}
	for _, note := range []string{"testing", "edit 4f2a9c-1: verifying: for up to 3m", "the edit failed", "hint: end it"} {
		fmt.Fprintf(w, "ktriage: cp-1: %s\n", note)
	}
	if want := "\ncp-1: the edit failed\ncp-1: hint: end it"; w.sinceLastStage != want {
		t.Errorf("got %q, want %q", w.sinceLastStage, want)
	}
}
