package live

import (
	"context"
	"io"
	"math"
	"math/rand/v2"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

const (
	// pingSpan is the end of the window in which a server is pinged. By then, most other requests of the run are answered.
	pingSpan = 6 * time.Second
	// pingEvery is the mean time between two pings of one server.
	pingEvery = 400 * time.Millisecond
)

// ping answers [collectors.Ping]. It sends one request at a time, and ends with the window.
func (s *Source) ping(ctx context.Context, a attempt) (*collectors.Reply, *collectors.Gap) {
	if a.After < pingSpan || s.config.Budget != (Budget{}) || s.config.QPS < DefaultQPS {
		return nil, collectors.Gapf(collectors.OutOfScope, "%s: not timed in a run with a short window, a budget or a lowered request rate", a.way)
	}
	end := s.looks.windowEnd(a.After)
	pinging, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	a.Verb, a.Urgency = collectors.Get, math.MaxInt32 // a ping that waits for its turn would miss the pauses
	var seconds []float64
	for due := end.Add(-pingSpan); pause(pinging, time.Until(due)) == nil; {
		sent := time.Now()
		due = sent.Add(pingEvery/2 + rand.N(pingEvery)) // a fixed period could always miss a CFS period's end
		reply, gap := s.ask(pinging, a)
		switch waited := time.Since(sent); {
		case gap == nil:
			_, _ = io.Copy(io.Discard, io.LimitReader(reply.Body, maxPingBody)) // only the time counts
			reply.Body.Close()
			seconds = append(seconds, reply.Elapsed.Seconds())
		case gap.Kind == collectors.ResponseTimeout, pinging.Err() != nil && ctx.Err() == nil && waited > pingEvery:
			seconds = append(seconds, waited.Seconds()) // at least
		case pinging.Err() == nil && len(seconds) == 0:
			return nil, gap
		}
	}
	if ctx.Err() != nil {
		return nil, stopped(ctx, stageWaiting).gap(a.way)
	}
	return asJSON(a.way, s.looks.addPings(a.way, seconds))
}

const maxPingBody = 64 << 10
