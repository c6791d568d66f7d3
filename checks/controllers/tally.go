package controllers

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

// A counter is one of a controller manager's that is good at zero.
type counter struct {
	of     func(controllers.Tally) controllers.Counted
	what   string // what it counts, as a singular noun
	field  string // the name of the evidence, by which consumers of reports select
	status checks.Status
	source string
	// lasting is how many there must have been since the start for trouble that
	// lasts; fewer are advice.
	lasting float64
}

// count judges a counter by the window. What was counted before is told, and
// is no trouble of now.
func count(p *checks.Pass, c counter) {
	for t, x := range leases.EachLeader(p, controllers.Elected, controllers.Tallies) {
		n := c.of(x)
		switch {
		case !n.Served:
			p.Nothing(t, "the metric is absent: unsupported by this version, or never incremented")
		case x.Broken != "":
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "the current rate is unknown: %s", x.Broken))
		case n.Window > 0:
			v := p.Judge(t, c.status, "%s in %s (%.0f since the process started)", checks.Count(n.Window, c.what), checks.Span(x.Elapsed), n.Lifetime).
				SawAmount(controllers.Tallies, c.field, checks.CountOf(n.Window), checks.CountOf(0), c.source).Number("count", n.Window)
			timeline.Grace{Count: int(n.Lifetime), Retries: int(c.lasting) - 1}.Apply(v)
		default:
			p.OK(t, "%s in %s (%.0f since the process started)", checks.Count(0, c.what), checks.Span(x.Elapsed), n.Lifetime).
				SawAmount(controllers.Tallies, c.field, checks.CountOf(0), checks.CountOf(0), c.source)
		}
	}
}
