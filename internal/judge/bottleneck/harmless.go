package bottleneck

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
)

// areRequestsNormal reports whether all API servers are fast, but for a moment such as that of the run's first requests.
// It requires enough writes to tell.
func (w *weighing) areRequestsNormal() bool {
	writes := 0.0
	for _, b := range w.Budgets {
		isBacklogLoad := b.Seconds < slowMean && len(w.measured(c.ClientThrottled, "")) > 0 // they keep up with all that a controller may send
		areMostFast := b.MedianSeconds > 0 && b.MedianSeconds < 2*notableMean
		isBusyMoment := b.Seconds < slowMean && areMostFast && w.slowNode(b) == ""
		isSlow := isOfRequests(b) && b.Seconds >= slowMean/2
		if isSlow && !isBusyMoment && !isBacklogLoad {
			return false
		}
		if b.Work == budget.Write {
			writes += b.Count
		}
	}
	return writes >= fewestNormal && !slices.ContainsFunc(w.findings, isSlowRequests)
}

// dropHarmless makes advice of slight delays if requests are fast. It keeps the members that are slow on average, with their symptoms.
func (w *weighing) dropHarmless() {
	if w.fast == "" {
		return
	}
	slowNodes := w.nodesWithSlowMember()
	for i, f := range w.findings {
		if !f.Status.Bad() || f.Has(c.Bottleneck) || !w.isSlight(f) {
			continue
		}
		if node := nodeOf(f); !slowNodes[node] && !w.isUnresponsive(node) {
			w.demote(i, string(w.fast))
		}
	}
}

// isSlight reports whether host load or a few slow requests can account for a finding.
func (w *weighing) isSlight(f checks.Finding) bool {
	if movesWithSlowness(f) {
		return isCurrent(f)
	}
	if f.Status != checks.Warning || f.Observation.Over() {
		return false
	}
	isCounted := f.Observation.Logged || f.Has(timeline.Recalled) // however few of all requests it was
	switch f.Observation.Kind {
	case c.EtcdSlow, c.WatchCacheLagging:
		return true
	case c.APISlow, c.StorageSlow:
		return isCounted
	}
	return isCounted && w.isStrayTimeout(f)
}

// nodesWithSlowMember includes both ends of a slow link, and a node that loses packets and is slower than another.
func (w *weighing) nodesWithSlowMember() map[string]bool {
	nodes := map[string]bool{}
	for _, i := range w.matching(w.showsSlowMember) {
		for _, node := range append(w.findings[i].Values(c.Peer), nodeOf(w.findings[i])) {
			nodes[node] = true
		}
	}
	for _, i := range w.matching(func(f checks.Finding) bool { return f.Observation.Kind == c.PacketLoss && f.Status.Bad() }) {
		if node := nodeOf(w.findings[i]); w.isSlowerThanSiblings(node) {
			nodes[node] = true
		}
	}
	return nodes
}

var memberDelays = []c.Kind{c.WALFsyncSlow, c.BackendCommitSlow, c.MemberStalled, c.PeerLatencyHigh, c.CPUThrottled, c.Defragmenting}

// showsSlowMember reports whether a finding shows a member that is slow on average, and not only in a few samples.
func (w *weighing) showsSlowMember(f checks.Finding) bool {
	kind := f.Observation.Kind
	if !slices.Contains(memberDelays, kind) {
		return false
	}
	isOnlyProbed := !f.Status.Bad() && (kind == c.MemberStalled || kind == c.PeerLatencyHigh)
	if (isOnlyProbed || f.Has(function.SinceStartup)) && w.IsStorageFast(nodeOf(f)) {
		return false
	}
	m := w.Etcd.On(nodeOf(f))
	hasSlowCommits := kind == c.BackendCommitSlow && m != nil && m.Commit.Window.Mean() >= 2*notableMean
	standsByItself := f.Status.Bad() && !movesWithSlowness(f) && !f.Observation.Logged
	return meanOf(f) >= notableMean || hasSlowCommits || standsByItself
}

// isStrayTimeout reports whether an API server logged timeouts of etcd that none of its counters of failed requests shows.
func (w *weighing) isStrayTimeout(f checks.Finding) bool {
	return diagnose.IsEtcdTimeout(f) && w.CountsNoEtcdErrors(nodeOf(f))
}

// CountsNoEtcdErrors reports whether a node's API server counted its failed requests to etcd in the window, and had none.
func (w *weighing) CountsNoEtcdErrors(node string) bool {
	counted := false
	for _, f := range w.findings {
		if f.Observation.Kind != c.StorageFailing || f.Observation.Logged || nodeOf(f) != node {
			continue
		}
		if failed, _ := f.Measured(c.Ratio); f.Status != checks.OK || failed > 0 {
			return false
		}
		counted = true
	}
	return counted
}

// isSlowerThanSiblings reports whether a node's API server waits notably for etcd, and far longer than another does.
func (w *weighing) isSlowerThanSiblings(node string) bool {
	return node != "" && slices.ContainsFunc(w.Budgets, func(b budget.Budget) bool {
		return b.Find(budget.Storage).Seconds >= notableMean && w.slowNode(b) == node
	})
}

// dropOutdatedRTTs demotes what etcd's lagging probes say, if the kernels or the writes are far faster.
func (w *weighing) dropOutdatedRTTs() {
	fastestWrite := 0.0
	for _, b := range w.Budgets {
		if hasTimedWrites(b) {
			fastestWrite = min(cmp.Or(fastestWrite, inStorage(b)), inStorage(b))
		}
	}
	outrun := fastestWrite > 0 && w.Etcd.QuorumRTT() > 1.5*fastestWrite
	for _, i := range w.matching(func(f checks.Finding) bool { return f.Observation.Kind == c.PeerLatencyHigh && !f.Observation.Logged }) {
		f := w.findings[i]
		isSlow := func(peer string) bool {
			l := w.Etcd.Link(f.Target.Name, peer)
			if l.Source == budget.Kernel {
				return l.RTT >= notableMean
			}
			return !outrun && !w.outrunsLink(l)
		}
		if peers := f.Values(c.Peer); len(peers) > 0 && !slices.ContainsFunc(peers, isSlow) {
			w.demote(i, "the figure is an average of the last minute, and the link is faster now")
		}
	}
}

func hasTimedWrites(b budget.Budget) bool {
	return b.Work == budget.Write && b.Count >= fewestNormal && inStorage(b) > 0
}

// outrunsLink reports whether the writes through a follower are too fast for the RTT of its link to the leader, even if
// its API server spreads them over all members.
func (w *weighing) outrunsLink(l budget.Link) bool {
	leader := w.Etcd.Leader()
	return leader != nil && l.Has(leader.Name) && slices.ContainsFunc(w.Budgets, func(b budget.Budget) bool {
		m := w.Etcd.On(b.Target.Node)
		isOverLink := m != nil && !m.IsLeader && l.Has(m.Name)
		return isOverLink && hasTimedWrites(b) && float64(len(w.Etcd.Members)+1)*inStorage(b) < l.RTT
	})
}

// doubtMTU demotes an unproven path MTU fault if the node at either end is short of CPU or memory.
func (w *weighing) doubtMTU() {
	starved := map[string]bool{}
	for _, i := range w.causes {
		if f := w.findings[i]; isShortage(f) {
			starved[nodeOf(f)] = true
		}
	}
	for _, i := range w.matching(func(f checks.Finding) bool { return f.Observation.Kind == c.PathMTU && f.Has(c.Inferred) }) {
		f := w.findings[i]
		if slices.ContainsFunc(append(f.Values(topology.StalledServer), nodeOf(f)), func(node string) bool { return starved[node] }) {
			w.demote(i, "a server that lacks CPU also stalls some TLS handshakes")
		}
	}
}
