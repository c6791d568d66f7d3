package console

import (
	"bytes"
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
)

// TestInterruptAtTheQuestion holds that an interrupt is an answer: no.
func TestInterruptAtTheQuestion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, typed := io.Pipe()
		defer typed.Close()
		c := &Console{Stdin: in, Stderr: io.Discard}
		ctx, interrupt := context.WithCancel(t.Context())
		answer := make(chan bool, 1)
		go func() { answer <- c.Confirm(ctx) }()
		synctest.Wait() // it waits for what is typed
		interrupt()
		if <-answer {
			t.Error("an interrupt is taken for yes")
		}
	})
}

func TestNotesCannotMoveTheCursor(t *testing.T) {
	var out bytes.Buffer
	(&Console{Stderr: &out}).Note("%s", "x\x1b[2J\rgone")
	if got := out.String(); strings.ContainsAny(got, "\x1b\r") || !strings.Contains(got, "gone") {
		t.Errorf("got %q", got)
	}
}
