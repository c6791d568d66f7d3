package run

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
)

// contended are the conditions that another user of the node's disk or CPUs can cause.
var contended = []condition.Kind{
	condition.DiskSlow, condition.IOWait, condition.WALFsyncSlow, condition.BackendCommitSlow, condition.MemberStalled, condition.CPUStarved,
}

// NewSampler returns a sampler of the local node, for [Job.Usage].
func (env *Env) NewSampler(n NodeOptions) *machine.Sampler { return machine.NewSampler(env.machine(n)) }

// nameUsers adds to each problem with contention on the local node who used its disks and CPUs at the time.
func (s Spec) nameUsers(r Result) Result {
	if r.users == nil || len(r.users.Steps) == 0 {
		return r
	}
	history, window := r.users.History, r.users.window
	r.Findings = slices.Clone(r.Findings)
	for _, p := range slices.Concat(r.Diagnosis.Problems, r.Diagnosis.Ended) {
		members := p.Findings()
		local := slices.IndexFunc(members, func(f checks.Finding) bool {
			return slices.Contains(contended, f.Observation.Kind) && (s.Node || isOn(f, history.Node))
		})
		root := slices.IndexFunc(r.Findings, func(f checks.Finding) bool {
			return f.Check == p.Root.Check && f.Target.Is(p.Root.Target) && f.Observation.Ended() == p.Root.Observation.Ended()
		})
		if local < 0 || root < 0 {
			continue
		}
		u := usageDuring(history, members[local], window)
		if u.Seconds == 0 {
			continue
		}
		evidence := func(field, users string) checks.Evidence {
			return checks.Evidence{Fact: host.Histories.ID, Target: collectors.Target{Component: collectors.Host, Name: history.Node, Node: history.Node},
				Field: field, Value: "on " + history.Node + " over " + checks.Span(seconds(u.Seconds).Round(time.Second)) + ": " + users}
		}
		r.Findings[root].Evidence = append(slices.Clone(r.Findings[root].Evidence),
			evidence("disk users", hostchecks.DiskUsers(u)), evidence("CPU users", hostchecks.CPUUsers(u)))
	}
	return r
}

// A usage is a history, and the part of it that is the run's window.
type usage struct {
	host.History
	window condition.Interval
}

// usage reads the history that the run was given, or else the one that it sampled itself.
func (s Spec) usage(ctx context.Context, r Result) (more Result) {
	if s.Usage != nil || s.Replay != nil {
		src, opts := s.open(usageTag, s.Usage)
		h, gap := host.Histories.One(collectors.Collect(ctx, src, s.Started, 0, opts, host.Histories).Snapshot)
		if gap == nil && len(h.Steps) > 0 {
			more.users = &usage{h, condition.Interval{From: s.Started, To: s.Started.Add(r.Snapshot.Window)}}
			return more
		}
	}
	if span, gap := host.Loads.One(r.Snapshot); gap == nil && span.First != nil {
		more.users = &usage{span.Last.Usage, condition.Interval{From: span.First.At, To: span.Last.At}}
	}
	return more
}

func isOn(f checks.Finding, node string) bool {
	return slices.Contains([]string{f.Observation.Entity.Node, f.Target.Node, f.Target.Name}, node)
}

// usageDuring adds up the steps in a finding's episodes, and in the window if it is ongoing. An episode counts only
// if half of it was sampled: the users of the last seconds say nothing about a stall at some time in the last hour.
func usageDuring(h host.History, f checks.Finding, window condition.Interval) host.Usage {
	periods := slices.DeleteFunc(append(slices.Clone(f.Episodes), f.Observation.During), func(e condition.Interval) bool {
		return e.From.IsZero() || h.Between(e.From, e.To).Seconds < e.To.Sub(e.From).Seconds()/2
	})
	if c := f.Observation.Course; c.Phase == "" || c.Phase == condition.PhaseOngoing || c.Phase == condition.PhaseRecurring && !c.Dormant {
		periods = append(periods, window)
	}
	return h.During(func(s host.Step) bool {
		return slices.ContainsFunc(periods, func(e condition.Interval) bool { return s.To.After(e.From) && s.From.Before(e.To) })
	})
}
