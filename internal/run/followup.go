package run

import (
	"cmp"
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	kcm "github.com/ktriage/ktriage/checks/controllers"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// readEvents finds out which writes of controllers are rejected.
func (s Spec) readEvents(ctx context.Context, r Result) Result {
	cs := []*checks.Check{kcm.WritesRejected}
	_, unread := controllers.RejectedWrites.One(r.Snapshot)
	if s.Node || !slices.Contains(r.Checks, cs[0]) || unread == nil || !controllers.WritesMayFail(r.Snapshot) {
		return Result{}
	}
	src, opts := s.open(followUpTag, s.Source)
	opts.Known = r.Snapshot.Without(controllers.RejectedWrites.ID)
	read := collectors.Collect(ctx, src, s.Started, 0, opts, controllers.RejectedWritesNow).Snapshot
	return s.check(opts.Known.With(read), cs) // with the run's window, since it replaces the run's snapshot
}

// admitFollowUp adds the past, and the findings of the logs. Both explain problems: what belongs to none is left out.
func (s Spec) admitFollowUp(r Result) Result {
	read := *cmp.Or(r.logs, &Result{})
	r, slight := s.lookBack(r, read.Snapshot)
	if len(slight)+len(read.Findings) > 0 {
		// The run's own diagnosis cannot decide this: it omits suppressed findings, which are related all the same,
		// and it follows the merge, in which a new finding replaces a milder one for good.
		all := r.merge(read, secondView)
		all.Findings = append(all.Findings, slight...)
		d := Spec{}.diagnosed(s.locateDelay(all)).Diagnosis
		read.Findings = related(d, r.Findings, read.Findings)
		slight = slices.DeleteFunc(related(d, r.Findings, slight), func(f checks.Finding) bool { return !hasCause(f, slight, d) })
		r = r.merge(read, secondView)
		r.Findings = append(r.Findings, slight...)
	}
	return r
}

// mayShow reports whether a finding matches, among those so far and those of the logs that are not admitted yet.
func (r Result) mayShow(match func(checks.Finding) bool) bool {
	return slices.ContainsFunc(r.Findings, match) || r.logs != nil && slices.ContainsFunc(r.logs.Findings, match)
}

// followUp reads the current and previous logs of the components that could explain a problem whose
// cause is not confirmed, or date an earlier one. Their pods and Events are part of the primary pass already.
func (s Spec) followUp(ctx context.Context, r Result) Result {
	instances := s.logsToRead(r)
	if len(instances) == 0 {
		return Result{}
	}
	cs := slices.DeleteFunc(slices.Clone(r.Checks), func(c *checks.Check) bool { return !readsLogs(c) })
	bounds := logs.Default()
	if r.LookBack != nil {
		bounds = logs.Covering(s.Started.Sub(r.LookBack.Since))
	}
	src := s.Source
	if s.shortcut != nil {
		src = s.shortcut.logs.source(src, r.Diagnosis.Problems, instances)
	}
	src, opts := s.open(followUpTag, logsOf(src, instances, bounds))
	opts.Known = logs.Forget(r.Snapshot)
	read := s.check(collectors.Collect(ctx, src, s.Started, 0, opts, checks.Facts(cs)...).Snapshot, cs)
	return Result{held: held{logs: &read}}
}

// logsToRead returns the suspects, unless the run reads no logs for them.
func (s Spec) logsToRead(r Result) []cluster.Instance {
	if s.Node || s.NoFollowUp || logs.Requested(r.Snapshot) || !slices.ContainsFunc(r.Checks, readsLogs) {
		return nil
	}
	instances, _ := cluster.Instances.One(r.Snapshot) // without them there is no log to read
	return suspects(r, instances)
}

func readsLogs(c *checks.Check) bool { return logs.ReadBy(c.Needs) }

// suspects returns the instances whose logs could explain a problem.
func suspects(r Result, instances []cluster.Instance) []cluster.Instance {
	return slices.DeleteFunc(slices.Clone(instances), func(i cluster.Instance) bool {
		earlier := r.LookBack != nil && r.LookBack.State.Concerns(i, r.LookBack.Since)
		return !earlier && !slices.ContainsFunc(r.Diagnosis.Problems, func(p diagnose.Problem) bool {
			return p.Concerns(condition.Program(i.Role), i.Node)
		})
	})
}

// logsOf returns a source that acts as if --logs were given for these instances only.
func logsOf(src collectors.Source, instances []cluster.Instance, b logs.Bounds) collectors.Source {
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		if r.URL == logs.BoundsURL {
			return answering(b).Fetch(ctx, r)
		}
		if !slices.ContainsFunc(instances, func(i cluster.Instance) bool { return logs.IsLogOf(r, i) }) {
			return nil, collectors.Gapf(collectors.OutOfScope, "no candidate cause points at this component")
		}
		return src.Fetch(ctx, r)
	})
}

// related returns the new findings that share a problem with an earlier one. A
// follow-up explains problems; it does not add unrelated ones from an hour of logs.
func related(d diagnose.Diagnosis, earlier, found []checks.Finding) []checks.Finding {
	among := func(fs []checks.Finding) func(checks.Finding) bool {
		return func(f checks.Finding) bool {
			return slices.ContainsFunc(fs, func(g checks.Finding) bool {
				return (g.Status.Bad() || g.Has(condition.Ongoing) || g.Observation.Ended()) && g.Check == f.Check && g.Target.Is(f.Target)
			})
		}
	}
	var keep []checks.Finding
	for _, p := range slices.Concat(d.Problems, d.Ended) {
		members := p.Findings()
		if p.Recurring != nil {
			members = append(members, *p.Recurring)
		}
		known := slices.DeleteFunc(slices.Clone(members), func(f checks.Finding) bool { return !among(earlier)(f) })
		active := func(f checks.Finding) bool { return !f.Observation.Over() }
		switch {
		case slices.ContainsFunc(known, active):
			keep = append(keep, members...)
		case len(known) > 0: // explaining the past adds no present problem
			keep = append(keep, slices.DeleteFunc(members, active)...)
		}
	}
	return slices.DeleteFunc(slices.Clone(found), func(f checks.Finding) bool { return !among(keep)(f) })
}
