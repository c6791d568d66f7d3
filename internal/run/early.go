package run

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

const previewEvery = 200 * time.Millisecond

// early returns a preview function that runs each check once, as soon as all of
// its facts are known. Waiting for all of them keeps contrary evidence in force.
func early(cs []*checks.Check, tuning checks.Tuning, o Observer) func(*collectors.Snapshot) {
	waiting := slices.Clone(cs)
	var known []checks.Finding
	return func(s *collectors.Snapshot) {
		before := len(known)
		waiting = slices.DeleteFunc(waiting, func(c *checks.Check) bool {
			if !canRun(c, s) {
				return false
			}
			for _, f := range checks.RunWith(s, []*checks.Check{c}, tuning) {
				_, measures := function.Of(f.Observation.Kind)
				sure := f.Status.Bad() && !f.Thin && trait.Has(f.Observation.Kind, trait.Instant)
				if sure {
					o.Early(f)
				}
				if sure || measures && !f.Thin || f.Status == checks.OK { // an OK can show that other instances serve
					known = append(known, f)
				}
			}
			return true
		})
		if len(known) > before {
			o.Functions(diagnose.Functions(known))
		}
	}
}
