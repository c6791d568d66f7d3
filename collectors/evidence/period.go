package evidence

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

func (e *Evidence) newLog(name string) *logs.Reader {
	r := logs.NewReader(name)
	r.Period(e.since, e.until)
	return r
}

// dropLaterState removes what shows the cluster well after the chosen period.
// Objects, metrics and statuses have no history, unlike logs and events.
func (e *Evidence) dropLaterState() {
	if e.until.IsZero() || e.latest.Sub(e.until) <= maxApart {
		return
	}
	e.partly("objects and metrics", fmt.Sprintf("they show the cluster at %s, after --until; only events are used",
		e.latest.UTC().Format(time.RFC3339)))
	clear(e.objects)
	clear(e.health)
	e.bodies, e.statuses, e.reports, e.hostStates = nil, nil, nil, nil
	e.messages = slices.DeleteFunc(e.messages, func(m message) bool {
		return m.Format != logline.Event || m.At.IsZero() || m.first.After(e.until)
	})
	for i := range e.messages {
		if m := &e.messages[i]; m.At.After(e.until) { // it was already recurring
			m.At = e.until
		}
	}
	e.latest, e.observed = e.until, e.until
}
