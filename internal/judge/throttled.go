package judge

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

// ofThrottle are the conditions that a throttle is meant to cause.
var ofThrottle = []c.Kind{c.SeatsExhausted, c.RequestsQueued, c.APFRejecting, c.APIThrottling}

// acceptThrottled makes advice of a flood that ktriage fix throttle contains. It remains a problem if it has any other effect.
func (Judge) acceptThrottled(r Result) Result {
	const reason = "a throttle confines that client, and no other effect was seen"
	for _, p := range r.Diagnosis.Problems {
		if !isContained(p) {
			continue
		}
		r.Findings = slices.Clone(r.Findings)
		for _, f := range p.Findings() {
			if i := r.IndexOf(f); i >= 0 {
				revise.Demote(&r.Findings[i], reason)
			}
		}
		if i := r.IndexOf(p.Root); i >= 0 {
			r.Findings[i].Revise().Note(checks.NoteExcuse, "%s", reason).Flag(c.Notable)
		}
	}
	return r
}

// isContained reports whether a problem is only a throttled client and the queueing and rejection of its requests.
func isContained(p diagnose.Problem) bool {
	isOtherLevel := func(level string) bool { return !edit.IsThrottle(level) }
	if levels := p.Root.Values(c.Level); len(levels) == 0 || slices.ContainsFunc(levels, isOtherLevel) {
		return false
	}
	return !slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		isRoot := f.Check == p.Root.Check && f.Target.Is(p.Root.Target)
		isRefusal := slices.Contains(ofThrottle, f.Observation.Kind) || slices.Equal(f.Values(c.Code), []string{"429"})
		isIntended := isRefusal && !slices.ContainsFunc(f.Values(c.Level), isOtherLevel)
		return f.Status.Bad() && !isRoot && !isIntended
	})
}
