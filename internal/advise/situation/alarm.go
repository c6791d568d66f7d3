package situation

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// WithAlarmDisarmed completes the revert of a setting that has made etcd raise NOSPACE, such as a quota that was too small.
// The recipe refuses beside another alarm, which this run may not have been able to see.
func (x Situation) WithAlarmDisarmed(steps []advice.Step, p diagnose.Problem) []advice.Step {
	isNoSpace := func(f checks.Finding) bool { return f.Observation.Kind == condition.NoSpaceAlarm && f.Status.Bad() }
	revert := slices.IndexFunc(steps, func(s advice.Step) bool { return edit.RevertOf(s.Action) != nil })
	if revert < 0 || !slices.ContainsFunc(p.Findings(), isNoSpace) || x.hasOtherAlarm() {
		return steps
	}
	end := revert + 1
	for end < len(steps) && steps[end].Then {
		end++
	}
	disarm := etcdchecks.DisarmAlarm
	allowed, _ := x.Steps([]checks.Remedy{disarm})
	if len(allowed) != 1 || allowed[0].Line.Effect != disarm.Effect {
		return steps
	}
	allowed[0].Then = true
	return slices.Insert(slices.Clone(steps), end, allowed[0])
}

func (x Situation) hasOtherAlarm() bool {
	alarms, _ := etcd.RaisedAlarms.One(x.Snapshot)
	return slices.ContainsFunc(alarms.Raised, func(a etcd.Alarm) bool { return a.Type != etcd.NoSpace })
}
