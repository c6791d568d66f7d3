package healthy

import (
	"maps"
	"slices"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// mainFunction is what a setting of a program serves if nothing more is known about it.
var mainFunction = map[c.Program][]c.Kind{
	c.Scheduler: {c.ScheduleFails}, c.Controllers: {c.ReconcileFails}, c.Kubelet: {c.StartPodsFails}, c.Runtime: {c.StartPodsFails},
}

// serves returns the failures of the functions that depend on a setting of the part.
func (p *Part) serves(setting string) []c.Kind {
	if p.Kind == "Node" && (setting == taints || setting == allocatablePods) {
		return []c.Kind{c.ScheduleFails}
	}
	if p.Aspect == "" {
		return setup.ObjectServes(p.Kind, p.Name)
	}
	if failures, _ := setup.Serves(c.Program(p.Kind), setting); len(failures) > 0 {
		return failures
	}
	return mainFunction[c.Program(p.Kind)]
}

// workedSince reports whether each function, given by its failure, was seen to work at a time or later.
func (r *Record) workedSince(failures []c.Kind, since time.Time) bool {
	return !slices.ContainsFunc(failures, func(failure c.Kind) bool {
		f, _ := function.Of(failure)
		last := r.Worked[f]
		if f == function.Read { // no run is recorded without it
			last = r.At
		}
		return last.IsZero() || last.Before(since.Truncate(time.Second))
	})
}

// workedAfter returns the latest success of each function in the record or a later run.
func (r *Record) workedAfter(run *Record) map[function.Function]time.Time {
	worked := map[function.Function]time.Time{}
	maps.Copy(worked, r.Worked)
	for f, at := range run.Worked {
		if at.After(worked[f]) {
			worked[f] = at
		}
	}
	return worked
}

// Vouches reports whether a setting of a recorded part has proved harmless.
func (r *Record) Vouches(p *Part, setting string) bool {
	return r.VouchesSince(p, p.serves(setting), p.Changed)
}

// VouchesSince reports whether a change at a time, which may be zero, has proved harmless to some functions. The part may be nil.
func (r *Record) VouchesSince(p *Part, failures []c.Kind, changed time.Time) bool {
	return len(r.Impaired) == 0 && r.SeenAt(p).Sub(changed) >= Probation && r.workedSince(failures, changed)
}
