package sshnode

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
)

const maxCapture = 128 << 20 // compressed; a large cluster's is a few MB

// A Capture is what a node sent.
type Capture struct {
	*capture.Capture
	// Ahead is the least by which the node's clock is ahead of this machine's, or behind if it is negative.
	Ahead time.Duration
}

// Capture runs a command that writes a capture to standard output. When ctx ends, the node stops early and sends what
// it has.
func (c Client) Capture(ctx context.Context, host string) (Capture, *collectors.Gap) {
	var got Capture
	end, gap := c.session(ctx, host, hurried, func(_ io.WriteCloser, stdout io.Reader) error {
		bounded, began := &io.LimitedReader{R: stdout, N: maxCapture}, time.Now()
		rec, err := capture.Open(bounded)
		if bounded.N == 0 {
			return fmt.Errorf("its capture is over %d MiB", maxCapture>>20)
		}
		if err == nil {
			got = Capture{rec, ahead(rec.Meta, began, time.Now())}
		}
		return err
	})
	switch {
	case gap != nil:
		return Capture{}, gap
	case end.err == nil: // a complete capture counts whatever the exit code is
		return got, nil
	case ctx.Err() != nil:
		return Capture{}, collectors.Gapf(collectors.Canceled, "the run was stopped before %s had sent its capture", host)
	case end.timedOut:
		return Capture{}, end.gapf(collectors.Timeout, "logged in, but the capture did not finish in time", "check the load of HOST, or raise --timeout")
	case end.lost() || end.sudoRefused():
		return Capture{}, end.gap()
	}
	return Capture{}, end.gapf(collectors.ServerError, "no capture: "+end.lastWords(), "run this on HOST to see why: sudo ktriage doctor")
}

// ahead returns the least shift that puts a run between two times of this machine's clock, where it really was.
func ahead(m capture.Meta, began, ended time.Time) time.Duration {
	if early := m.StartedAt.Sub(began); early < 0 {
		return early
	}
	return max(0, m.StartedAt.Add(time.Duration(m.DurationSeconds*float64(time.Second))).Sub(ended))
}
