package judge

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

// reconnectWithin is how long after the start of the API server a scheduler can lack its Lease. It stands for election only when
// its caches are filled, and client-go's reflector retries after up to a minute. The old Lease must then expire.
const reconnectWithin = 100 * time.Second

// reconnecting are the conditions of a running scheduler whose API server was away.
var reconnecting = []c.Kind{c.NoLeader, c.LeaseNotRenewed, c.LeaseLost, c.LeaseRequestsFail, c.ProcessUnhealthy, c.PodFailing}

// awaitReconnect takes a scheduler without a leader for waiting work, if every API server has just started and nothing else is
// known to be wrong with it. Otherwise each edit of the only API server would put that wait above the fault that the edit made.
func (Judge) awaitReconnect(r Result) Result {
	all, now := r.Entities().Instances, r.Snapshot.At
	servers := slices.DeleteFunc(slices.Clone(all), func(i *entity.Instance) bool { return i.Program != c.APIServer })
	isNew := func(i *entity.Instance) bool { at := startOf(i); return !at.IsZero() && now.Sub(at) < reconnectWithin }
	isRunningScheduler := func(i *entity.Instance) bool { return i.Program == c.Scheduler && !startOf(i).IsZero() }
	if len(servers) == 0 || !every(servers, isNew) || !slices.ContainsFunc(all, isRunningScheduler) {
		return r
	}
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		if p.Confidence != diagnose.SymptomOnly || !every(p.Findings(), onlyReconnects) {
			continue
		}
		for _, sign := range p.Findings() {
			if i := r.IndexOf(sign); i >= 0 && sign.Status.Bad() {
				revise.Demote(&r.Findings[i], "the API server has just started, and the scheduler may still reconnect")
				if sign.Observation.Kind == c.NoLeader {
					r.Findings[i].Marks = slices.Concat(sign.Marks, []string{string(c.TooYoung)})
				}
			}
		}
	}
	return r
}

func onlyReconnects(f checks.Finding) bool {
	programs, _ := diagnose.Locate(f)
	return !f.Status.Bad() || (slices.Equal(programs, []c.Program{c.Scheduler}) && slices.Contains(reconnecting, f.Observation.Kind))
}

// startOf returns when the running process of an instance started, or zero. The node knows that better than a mirror pod.
func startOf(i *entity.Instance) (at time.Time) {
	if i.Host != nil {
		for _, p := range i.Host.Of(host.Role(i.Program)) {
			at = p.Started
		}
		return at
	}
	for _, pod := range i.Listed {
		at = pod.Started
	}
	return at
}

func every[T any](all []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(all, func(x T) bool { return !holds(x) })
}
