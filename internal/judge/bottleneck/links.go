package bottleneck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

// mayPause reports whether a member's own work has become slow too, while only its own probes say that the network is.
func (w *weighing) mayPause(node string) bool {
	m := w.Etcd.On(node)
	if m == nil || w.Etcd.HasKernelRTT() {
		return false
	}
	now, before := m.LocalWork()
	return now >= max(notableMean/2, farSlower*before)
}

// probesMislead reports whether only etcd's own probes say that the network is slow, while something else delays them too.
func (w *weighing) probesMislead(node string) bool {
	isUnderLoad := !w.Etcd.HasKernelRTT() && len(w.demand()) > 0
	return w.mayPause(node) || isUnderLoad
}

// stalledMembers returns the members that pause, if only etcd's own probes say that the network is slow.
func (w *weighing) stalledMembers() []int {
	if w.Etcd.HasKernelRTT() {
		return nil
	}
	return w.matching(func(f checks.Finding) bool { return f.Check == etcdchecks.MemberStalled.ID })
}

// areAllBehindOneMember reports whether all members are slow, and the links of one member account for that.
func (w *weighing) areAllBehindOneMember() bool {
	delayed := map[string]bool{}
	for _, i := range w.measured(c.EtcdSlow, "") {
		delayed[nodeOf(w.findings[i])] = true
	}
	slow := w.Etcd.SlowLinks()
	hasSlowLinks := w.isOneMemberDistant() && len(slow) >= 2 && slow[0].RTT >= 2*notableMean
	return hasSlowLinks && len(delayed) >= len(w.Etcd.Members) && len(w.stalledMembers()) == 0
}

// slowLinks returns the RTT findings of the members at which the links are slow.
func (w *weighing) slowLinks() []int {
	ends := w.Etcd.SlowEnds()
	return w.of(etcdchecks.PeerRTTHigh, func(node string) bool {
		m := w.Etcd.On(node)
		return m != nil && slices.Contains(ends, m.Name)
	})
}

// describeLinks rewrites the findings of slowLinks, so that they name the slow links only.
func (w *weighing) describeLinks(causes []int) {
	ends := w.Etcd.SlowEnds()
	slow := slices.SortedStableFunc(slices.Values(w.Etcd.Links), func(a, b budget.Link) int { return cmp.Compare(b.RTT, a.RTT) })
	fast := min(slow[0].RTT/farSlower, 2*notableMean)
	slow = slices.DeleteFunc(slow, func(l budget.Link) bool { return l.RTT < fast })
	isElsewhere := func(l budget.Link) bool { return !l.Has(ends[0]) }
	isSeenFast := func(l budget.Link) bool { return isElsewhere(l) && l.Source != budget.EarlierProbes }
	isAtOneMember := len(ends) == 1 && !slices.ContainsFunc(slow, isElsewhere)
	for _, i := range causes {
		v, m := w.edit(i), w.Etcd.On(nodeOf(w.findings[i]))
		v.Marks = slices.DeleteFunc(v.Marks, func(mark string) bool { return strings.HasPrefix(mark, c.Peer.Mark("")) })
		var rtts []string
		byKernel := true
		for _, l := range slow {
			if at := slices.Index(l.Ends[:], m.Name); at >= 0 {
				rtts, byKernel = append(rtts, fmt.Sprintf("%s to %s", checks.Seconds(l.RTT), l.Ends[1-at])), byKernel && l.Source == budget.Kernel
				if v.With(c.Peer, l.Ends[1-at]); len(rtts) == 1 {
					v.Measure(c.Mean, l.RTT)
				}
			}
		}
		v.WithDescription(checks.Description{Subject: v.Subject}).WithCause("slow network: RTT is %s", strings.Join(rtts, " and "))
		if isAtOneMember && slices.ContainsFunc(w.Etcd.Links, isSeenFast) {
			v.Note(checks.NoteReason, "the links between the other members are fast, so the delay is at this node")
		}
		if !byKernel {
			v.Note(checks.NoteCaveat, "the RTT is etcd's own measurement, so it includes any wait for a CPU")
		}
		if m.IsLeader && isAtOneMember {
			w.nameNextLeader(v)
		}
		v.Attach(SlowLink{})
	}
}
