package apiserver

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

// watched is the requests over the window of each instance of which they are
// known, and words for how many of all that are. Each instance counts what went
// through it, so that the fleet's are their sum. If none is known it says why, of
// t, and returns nothing.
func watched(p *checks.Pass, t collectors.Target) (known []apiserver.Traffic, of string) {
	answers, gap := checks.All(p, apiserver.Requests)
	broken := ""
	var failed *collectors.Gap
	for _, a := range answers {
		switch {
		case a.Gap != nil:
			gap = a.Gap
		case a.Value.Elapsed == 0:
			broken, failed = a.Value.Broken, a.FailedSample
		default:
			known = append(known, a.Value)
		}
	}
	switch {
	case len(known) == 0 && broken != "":
		// Whoever looks once asks for no rate; a look that failed leaves one unknown.
		if failed != nil {
			gap := collectors.Gapf(collectors.NotAsked, "current request rate unknown: %s", broken)
			gap.Cause = failed
			p.Unknown(t, gap)
			return nil, ""
		}
		p.Nothing(t, "a rate needs two comparable samples: %s", broken)
	case len(known) == 0:
		p.Unknown(t, gap)
	case len(known) < len(answers):
		of = fmt.Sprintf("measured at %d of %d instances", len(known), len(answers))
	}
	return known, of
}
