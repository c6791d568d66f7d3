package session

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"
)

type stopwatch struct{ now time.Time }

func (c *stopwatch) Now() time.Time { return c.now }

func (c *stopwatch) Sleep(_ context.Context, d time.Duration) error {
	c.now = c.now.Add(d)
	return nil
}

func TestCountdownReportsTheTimeLeft(t *testing.T) {
	var said []string
	clock := new(stopwatch)
	c := countdown{clock, func(format string, args ...any) { said = append(said, fmt.Sprintf(format, args...)) }}
	if err := c.Sleep(t.Context(), 25*time.Second); err != nil {
		t.Fatal(err)
	}
	if want := []string{"still waiting, 15s left", "still waiting, 5s left"}; !slices.Equal(said, want) {
		t.Errorf("it said %q, want %q", said, want)
	}
	if slept := clock.now.Sub(time.Time{}); slept != 25*time.Second {
		t.Errorf("it slept for %s, want 25s", slept)
	}
}
