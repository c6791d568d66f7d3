package diagnose

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// reachesLimit reports whether an observation shows work waiting at a limit that a change has lowered.
func reachesLimit(s setup.Suspect, observations []*observation) bool {
	return s.Limit != "" && !s.Raised && slices.ContainsFunc(observations, func(o *observation) bool {
		return o.State == c.Present && !o.Over() && setup.ShowsLimit(*o.Finding, s.Limit)
	})
}

// limitHasRoom reports whether a changed limit cannot be what holds work up: it was raised, or it was measured and is not reached.
func (t *topology) limitHasRoom(s setup.Suspect) bool {
	if s.Limit == "" {
		return false
	}
	measured := slices.ContainsFunc(t.all, func(o *observation) bool { return setup.MeasuresLimit(*o.Finding, s.Limit) })
	return s.Raised || (measured && !reachesLimit(s, t.all))
}
