package situation

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// Disarm returns the step that ends the NOSPACE alarm of a problem, if it has one and the step is allowed.
// The recipe refuses beside another alarm, which this run may not have been able to see.
func (x Situation) Disarm(p diagnose.Problem) []advice.Step {
	isNoSpace := func(f checks.Finding) bool { return f.Observation.Kind == condition.NoSpaceAlarm && f.Status.Bad() }
	if !slices.ContainsFunc(p.Findings(), isNoSpace) || x.hasOtherAlarm() {
		return nil
	}
	allowed, _ := x.Steps([]checks.Remedy{etcdchecks.DisarmAlarm})
	if len(allowed) != 1 || allowed[0].Line.Effect != etcdchecks.DisarmAlarm.Effect {
		return nil
	}
	return allowed
}

func (x Situation) hasOtherAlarm() bool {
	alarms, _ := etcd.RaisedAlarms.One(x.Snapshot)
	return slices.ContainsFunc(alarms.Raised, func(a etcd.Alarm) bool { return a.Type != etcd.NoSpace })
}
