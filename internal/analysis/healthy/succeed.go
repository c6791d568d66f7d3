package healthy

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
)

// The periods are heuristics.
const (
	// Probation is how long a change may take to show its harm: a rollout, a token's expiry, the kubelet's back-off.
	Probation = 10 * time.Minute
	// chronicAfter is how long a warning must last to count as the cluster's usual state.
	chronicAfter = 24 * time.Hour
	// patience is the same for an impaired function, a critical finding, a broken setting, and a problem that keeps changing.
	patience = 7 * 24 * time.Hour
	// recurringRuns is how many runs must have had a problem that keeps changing. Fewer may be separate incidents.
	recurringRuns = 10
	// Memory is how long a part is carried along that no run has seen.
	Memory = 90 * 24 * time.Hour
)

// An Incident is what has kept the runs since a record from replacing it.
type Incident struct {
	// At is the time of the latest run.
	At time.Time `json:"at"`
	// Problems are the new ones of that run.
	Problems []Known `json:"problems,omitempty"`
	// Checks has each check that reported a new problem in any of the runs.
	Checks map[checks.ID]Recurrence `json:"checks,omitempty"`
}

// A Recurrence says since when, and in how many runs, a check has reported new problems.
type Recurrence struct {
	Since time.Time `json:"since"`
	Runs  int       `json:"runs"`
}

// Succeed returns the record that follows r after a run in which no function failed. Either may be nil.
// A run with a new problem changes only the record's Incident, until that problem has become the cluster's usual state.
func (r *Record) Succeed(run *Record) *Record {
	switch {
	case run == nil, r == nil && run.Faulty, r != nil && run.At.Before(r.At):
		return r
	case r == nil:
		return run
	}
	newlyImpaired := slices.ContainsFunc(run.Impaired, func(f string) bool { return !slices.Contains(r.Impaired, f) })
	wait := chronicAfter
	if newlyImpaired || run.Faulty {
		wait = patience
	}
	known, incident := r.splitProblems(run)
	if incident.isAcute(run.At, wait) || (newlyImpaired && run.At.Sub(r.At) < patience) {
		kept := *r
		kept.Incident = incident
		kept.Incident.Problems = append(incident.Problems, run.outOfSight(r.Incident.Problems)...)
		return &kept
	}
	next := *run
	next.Identity, next.Problems = r.Identity, slices.Concat(known, incident.Problems, run.outOfSight(r.Problems))
	if unseen := run.outOfSight(r.Incident.Problems); len(unseen) > 0 {
		next.Incident = Incident{At: run.At, Problems: unseen, Checks: incident.Checks}
	}
	next.Worked, next.Typical = r.workedAfter(run), r.typicalAfter(run)
	next.Setup = r.setupAfter(&next)
	return &next
}

// splitProblems divides the problems of a run into the known and the new, and dates each by the first run that had it.
func (r *Record) splitProblems(run *Record) (known []Known, next Incident) {
	next = Incident{At: run.At, Checks: map[checks.ID]Recurrence{}}
	maps.Copy(next.Checks, r.Incident.Checks)
	for _, k := range run.Problems {
		if was, ok := r.Knows(k); ok {
			k.Since = was.Since
			known = append(known, k)
			continue
		}
		if i := slices.IndexFunc(r.Incident.Problems, func(was Known) bool { return was.covers(k, r.Incident.At) }); i >= 0 {
			k.Since = r.Incident.Problems[i].Since
		}
		earlier := r.Incident.Checks[k.Check]
		next.Checks[k.Check] = Recurrence{Since: cmp.Or(earlier.Since, run.At), Runs: earlier.Runs + 1}
		next.Problems = append(next.Problems, k)
	}
	return known, next
}

// outOfSight returns the earlier problems that a run neither had nor could have seen.
func (r *Record) outOfSight(earlier []Known) []Known {
	return slices.DeleteFunc(slices.Clone(earlier), func(k Known) bool {
		seen := slices.ContainsFunc(r.Problems, func(own Known) bool { return own.Check == k.Check && own.Target == k.Target })
		return seen || r.OnNodes || !k.OnNode || r.At.Sub(k.Since) >= Memory
	})
}

// isAcute reports whether a problem has neither lasted for a time nor kept recurring.
func (i Incident) isAcute(now time.Time, wait time.Duration) bool {
	return slices.ContainsFunc(i.Problems, func(k Known) bool {
		check := i.Checks[k.Check]
		recurring := check.Runs >= recurringRuns && now.Sub(check.Since) >= patience
		return now.Sub(k.Since) < wait && !recurring
	})
}

// setupAfter returns a run's setup with what it could not see, and with the earlier values of the changes that are unproven.
func (r *Record) setupAfter(run *Record) Setup {
	next, had, has := Setup{Kinds: slices.Clone(run.Setup.Kinds), Absent: run.Setup.Absent}, r.Setup.index(), run.Setup.index()
	carry := func(p Part) {
		p.Seen = r.SeenAt(&p)
		next.Parts = append(next.Parts, p)
	}
	upgrading := Upgraded(r.Compare(run.Setup))
	for _, p := range run.Setup.Parts {
		old := had[p.key()]
		var changes []Change
		if old != nil && old.File != p.File {
			changes = []Change{{Action: Edited}}
		} else if old != nil {
			changes = differences(old, &p)
		} else if r.Setup.lists(&p) {
			changes = []Change{{Action: Created}}
		}
		otherVersion := p.Aspect != "" && slices.Contains(upgrading, p.Name) // the old values must not be restored
		since := cmp.Or(p.Changed, run.At.Add(-Probation))
		if old != nil && since.Before(r.SeenAt(old)) {
			since = r.SeenAt(old)
		}
		unproven := slices.ContainsFunc(changes, func(c Change) bool {
			return run.At.Sub(p.Changed) < Probation || (!otherVersion && !run.workedSince(p.serves(c.Setting), since))
		})
		if !unproven {
			next.Parts = append(next.Parts, p)
		} else if old != nil {
			carry(*old)
		}
	}
	upgraded := Upgraded(r.Compare(next))
	for _, p := range r.Setup.Parts {
		switch {
		case has[p.key()] != nil, p.Aspect != "" && slices.Contains(upgraded, p.Name): // its settings are another version's
		case run.At.Sub(r.SeenAt(&p)) >= Memory:
		case run.Setup.lists(&p):
			if p.Missed = cmp.Or(p.Missed, run.At); run.At.Sub(p.Missed) < Probation || !run.workedSince(p.serves(""), p.Missed) {
				carry(p)
			}
		default:
			if carry(p); p.Aspect == "" && !slices.Contains(next.Kinds, p.Kind) {
				next.Kinds = append(next.Kinds, p.Kind)
			}
		}
	}
	return next
}
