package judge

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
)

// electedFunctions has the function that each elected program carries out.
var electedFunctions = map[c.Program]function.Function{c.Scheduler: function.Schedule, c.Controllers: function.Reconcile}

// stoppedByExits returns the function of an elected program whose every instance has just exited because of its configuration.
// Such an instance looks healthy between its exits, while it waits for the Lease.
func (r Result) stoppedByExits(p diagnose.Problem) (function.Function, bool) {
	programs, _ := diagnose.Locate(p.Root)
	if len(programs) != 1 || !isElected(programs[0]) {
		return "", false
	}
	instances := r.Entities().Of(cluster.Role(programs[0]).Component())
	for _, i := range instances {
		exits := func(f checks.Finding) bool {
			_, node := diagnose.Locate(f)
			o := f.Observation
			return node == i.Node && o.Kind == c.ConfigInvalid && f.Has(c.Fatal) && !o.Over() && r.Snapshot.At.Sub(o.Course.Last) < retriedWithin
		}
		if !slices.ContainsFunc(p.Findings(), exits) {
			return "", false
		}
	}
	return electedFunctions[programs[0]], len(instances) > 0
}
