package annotate

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// contended maps the conditions that another user of the node can cause to the resources that it would take.
var contended = map[condition.Kind][]hostchecks.Resource{
	condition.DiskSlow: {hostchecks.Disk}, condition.IOWait: {hostchecks.Disk}, condition.WALFsyncSlow: {hostchecks.Disk},
	condition.BackendCommitSlow: {hostchecks.Disk}, condition.MemberStalled: {hostchecks.Disk, hostchecks.CPU},
	condition.CPUStarved: {hostchecks.CPU}, condition.PeerLatencyHigh: {hostchecks.Network}, condition.PacketLoss: {hostchecks.Network},
	condition.Defragmenting: {hostchecks.EtcdBackend},
}

// nameUsers adds to each problem with contention who used that resource of its nodes at the time.
func nameUsers(r result) result {
	r.Findings = slices.Clone(r.Findings)
	for _, p := range slices.Concat(r.Diagnosis.Problems, r.Diagnosis.Ended) {
		root := slices.IndexFunc(r.Findings, func(f checks.Finding) bool {
			return f.Check == p.Root.Check && f.Target.Is(p.Root.Target) && f.Observation.Ended() == p.Root.Observation.Ended()
		})
		// A limit says enough, and so does a client that is known by its requests.
		isOwnLimit := p.Root.Check == hostchecks.IOThrottled.ID || trait.ClassOf(p.Condition) == trait.Specific && contended[p.Condition] == nil
		isProvisional := r.oneOfSeveral && p.Root.Has(condition.Bottleneck) // the combined result rewrites that finding
		// The writer that stalled the disk may be gone, and the busiest one now be innocent.
		isDiskIdle := p.Root.Has(judge.Untested) && !slices.ContainsFunc(p.Findings(), showsIOWait)
		if root < 0 || isOwnLimit || isProvisional || isDiskIdle {
			continue
		}
		for _, u := range ownNodeFirst(r.Usages(), p.Root) {
			members := p.Findings()
			local := slices.IndexFunc(members, func(f checks.Finding) bool {
				return contended[f.Observation.Kind] != nil && ((r.onNode && r.Views == nil) || isOn(f, u.Node))
			})
			isCause := local >= 0 && local <= len(p.Siblings)
			if !isCause && (local < 0 || r.Views != nil) {
				continue
			}
			f := &r.Findings[root]
			if taker, found := describeUsers(f, members[local], u); found && isCause {
				nameTaker(f, Taker{taker, u.Node})
			} else if isCause && f.Has(condition.Bottleneck) && p.Condition != condition.Defragmenting { // its client may be anywhere
				f.Revise().Attach(SampledNode{})
			}
		}
	}
	return r
}

// SampledNode is attached to a bottleneck whose node the run has sampled, and on which nobody takes the resource.
type SampledNode struct{}

// A Taker is attached to a finding once for each node on which it takes the resource that is short.
type Taker struct {
	hostchecks.Taker
	Node string
}

// nameTaker puts the taker of a resource into a finding. On further nodes, only the same one is named.
func nameTaker(f *checks.Finding, taker Taker) {
	named := checks.Attachments[Taker](*f)
	switch {
	case len(named) == 0 && len(f.Values(condition.Taker))+len(f.Values(impact.Unit)) == 0:
		f.Marks = slices.Clone(f.Marks)
		f.Revise().With(condition.Taker, taker.Name()).With(impact.Unit, taker.Unit())
	case len(named) == 0, named[0].Name() != taker.Name():
		return
	case slices.ContainsFunc(named, func(other Taker) bool { return other.Node == taker.Node }):
		return
	}
	f.Revise().Attach(taker).Note(checks.NoteReason, "on %s, %s", taker.Node, taker.Taker)
}

func showsIOWait(f checks.Finding) bool {
	return f.Status.Bad() && f.Observation.Kind == condition.IOWait
}

func ownNodeFirst(usages []judge.Usage, f checks.Finding) []judge.Usage {
	var own, others []judge.Usage
	for _, u := range usages {
		if isOn(f, u.Node) {
			own = append(own, u)
		} else {
			others = append(others, u)
		}
	}
	return append(own, others...)
}

// describeUsers lists the users of what a finding is short of, and returns the one who takes most of it.
func describeUsers(root *checks.Finding, short checks.Finding, history judge.Usage) (first hostchecks.Taker, found bool) {
	u, node := usageDuring(history.History, short, history.Window), history.Node
	if u.Seconds == 0 {
		return first, false
	}
	add := func(field, text string) {
		e := checks.Evidence{
			Fact: host.Histories.ID, Target: collectors.Target{Component: collectors.Host, Name: node, Node: node},
			Field: field, Value: "on " + node + " over " + checks.Span(time.Duration(u.Seconds*float64(time.Second)).Round(time.Second)) + ": " + text,
		}
		if !slices.ContainsFunc(root.Evidence, func(x checks.Evidence) bool { return x.Fact == e.Fact && x.Field == field }) {
			root.Evidence = append(slices.Clone(root.Evidence), e)
		}
	}
	for _, resource := range contended[short.Observation.Kind] {
		taker, takes := hostchecks.TakerOf(u, resource)
		if takes && !found {
			first, found = taker, true
		}
		switch {
		case resource == hostchecks.Disk:
			add("disk users", hostchecks.DiskUsers(u))
		case resource == hostchecks.CPU:
			add("CPU users", hostchecks.CPUUsers(u))
		case takes && resource == hostchecks.Network:
			add("network users", taker.String())
		}
	}
	return first, found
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
