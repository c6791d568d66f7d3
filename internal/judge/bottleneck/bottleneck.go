// Package bottleneck weighs the findings about load and latency against the latency budget.
//
// A slow cluster crosses many thresholds at once, and a healthy one crosses a few. The budget says which of them matter:
//
//   - If requests are slow, the stage with most of their time leads to one finding, which is flagged as the
//     [condition.Bottleneck]. The diagnosis puts the other delays below it. Possible causes that are far smaller become advice.
//   - If requests are as fast as usual, host load and a few slow samples become advice, and earlier delays and timeouts have ended.
//
// Where neither is measured, the findings stay as they are.
package bottleneck

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/budget"
	"github.com/ktriage/ktriage/internal/model/timeline"
)

// Heuristics, in seconds where they are times.
const (
	// slowMean is a quarter of Kubernetes' SLO. Below half of it, requests are normal.
	slowMean = 0.25
	// fewestNormal is how many writes show that requests are normal.
	fewestNormal = 10
	// notableMean is the mean fsync, commit or RTT that matters whatever the requests take: half of etcd's heartbeat interval.
	notableMean = 0.05
	// sameOrder is how many times larger one delay can be than another that is like it.
	sameOrder = 3
)

// An Input is what a run measured.
type Input struct {
	// Start is when the window began. It is zero for files.
	Start   time.Time
	Budgets []budget.Budget
	Etcd    budget.Etcd
	// HasCompetitor holds the nodes on which something uses more CPU than any component.
	HasCompetitor map[string]bool
}

// A weighing revises a copy of the findings.
type weighing struct {
	Input
	findings  []checks.Finding
	originals map[int]checks.Finding
}

// Weigh returns the revised findings, and the originals of those that differ.
func (in Input) Weigh(findings []checks.Finding) (revised, originals []checks.Finding) {
	w := &weighing{in, slices.Clone(findings), map[int]checks.Finding{}}
	w.dropOutdatedRTTs()
	w.endEarlier()
	if slow, ok := slowest(findings, in.Budgets); ok {
		w.keepOnly(w.causeOf(slow))
		if slow.Find(budget.Storage).Seconds < slowMean/2 {
			w.dropHarmless("the API servers' requests to etcd are fast on average")
		}
	} else if w.areRequestsNormal() {
		w.dropHarmless("requests are fast on average")
	} else if !slices.ContainsFunc(in.Budgets, isOfRequests) {
		w.keepOnly(w.sharedLink())
	}
	for _, i := range slices.Sorted(maps.Keys(w.originals)) {
		originals = append(originals, w.originals[i])
	}
	return w.findings, originals
}

func isOfRequests(b budget.Budget) bool { return b.Work == budget.Write || b.Work == budget.Read }

// isCurrent reports whether a finding is a measurement or a message of the present.
func isCurrent(f checks.Finding) bool {
	return f.Gap == nil && !f.Observation.Over() && !f.Has(timeline.Recalled)
}

func isSlowRequests(f checks.Finding) bool {
	return f.Status.Bad() && isCurrent(f) && !f.Observation.Logged && slices.Contains([]c.Kind{c.APISlow, c.StorageSlow, c.AdmissionSlow}, f.Observation.Kind)
}

// slowest returns the budget of the slowest requests that a finding complains of. Writes go before reads that are not far slower.
func slowest(findings []checks.Finding, budgets []budget.Budget) (worst budget.Budget, found bool) {
	weight := func(b budget.Budget) float64 {
		if b.Work == budget.Read {
			return b.Seconds / 2
		}
		return b.Seconds
	}
	for _, b := range budgets {
		if !isOfRequests(b) || b.Seconds < slowMean || weight(b) <= weight(worst) {
			continue
		}
		for _, f := range findings {
			if !isSlowRequests(f) || !f.Target.Is(b.Target) {
				continue
			}
			worst, found = b, true
			if mean, _ := f.Measured(c.Mean); mean-b.Seconds < 1e-5 && b.Seconds-mean < 1e-5 {
				worst.UsualSeconds, _ = f.Measured(c.Usual)
				break
			}
		}
	}
	return worst, found
}

var queueKinds = []c.Kind{c.ClientThrottled, c.QueueBacklog, c.QueueSlow, c.ControllerSlow, c.SchedulingSlow}

// BudgetOf returns the budget of the slow work among a problem's findings, or nil. The first finding is the root.
func BudgetOf(problem []checks.Finding, budgets []budget.Budget) *budget.Budget {
	root := problem[0]
	if slices.Contains(queueKinds, root.Observation.Kind) {
		i := slices.IndexFunc(budgets, func(b budget.Budget) bool {
			return !isOfRequests(b) && b.Target.Is(root.Target) && (root.Values(c.Queue) == nil || slices.Contains(root.Values(c.Queue), b.Queue))
		})
		if i >= 0 {
			return &budgets[i]
		}
	}
	isAboutDelay := diagnose.IsDelay(root.Observation.Kind) || slices.ContainsFunc(problem, func(f checks.Finding) bool { return f.Has(c.Bottleneck) })
	if b, ok := slowest(problem, budgets); ok && isAboutDelay {
		if k := root.Observation.Kind; root.Has(c.Bottleneck) && k != c.PeerLatencyHigh && k != c.PacketLoss {
			b = b.WithoutProbes() // the cause delays the probes too
		}
		return &b
	}
	return nil
}

// revise returns a finding for changes.
func (w *weighing) revise(i int) *checks.Verdict {
	f := &w.findings[i]
	if _, ok := w.originals[i]; !ok {
		w.originals[i] = *f
		f.Marks, f.Numbers, f.Remedies = slices.Clone(f.Marks), maps.Clone(f.Numbers), slices.Clone(f.Remedies)
	}
	return f.Revise()
}

// demote makes a finding advice that cannot be a cause.
func (w *weighing) demote(i int, why string) {
	v := w.revise(i)
	if v.Status.Bad() {
		v.Status, v.Observation.State = checks.Info, c.Unobserved
		v.Note(checks.NoteExcuse, "%s", why)
	}
	delete(v.Numbers, string(c.Mean))
	v.Marks = slices.DeleteFunc(v.Marks, func(m string) bool { return m == string(c.Inferred) || m == string(c.Ongoing) })
}

// matching returns the current findings that are advice or worse, and match.
func (w *weighing) matching(match func(checks.Finding) bool) (indexes []int) {
	for i, f := range w.findings {
		if isCurrent(f) && (f.Status.Bad() || f.Status == checks.Info) && match(f) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func nodeOf(f checks.Finding) string {
	_, node := diagnose.Locate(f)
	return node
}

func meanOf(f checks.Finding) float64 { return f.Number(string(c.Mean)) }

// isSuspect reports whether a finding is one of the measurements that any slowness moves, and that can pass for its cause.
func isSuspect(f checks.Finding) bool {
	switch f.Observation.Kind {
	case c.CPUStarved, c.IOWait, c.WALFsyncSlow, c.BackendCommitSlow, c.MemberStalled, c.PeerLatencyHigh:
		return f.Status != checks.Critical && f.Observation.Course.Phase != c.PhaseRecurring
	}
	return f.Observation.Kind == c.PacketLoss && f.Has(c.Inferred)
}

// keepOnly flags the causes, and demotes the other suspects.
func (w *weighing) keepOnly(causes []int) {
	for _, i := range causes {
		v := w.revise(i).Flag(c.Bottleneck)
		if v.Thin, v.Observation.State = false, c.Present; !v.Status.Bad() {
			v.Status = checks.Warning
		}
	}
	if len(causes) == 0 {
		return
	}
	for _, i := range w.matching(isSuspect) {
		f := w.findings[i]
		isBesideCause := slices.ContainsFunc(causes, func(cause int) bool { return nodeOf(w.findings[cause]) == nodeOf(f) })
		if !slices.Contains(causes, i) && !(f.Status.Bad() && isBesideCause && f.Target.Component != collectors.Host) {
			w.demote(i, "the slow requests spend their time elsewhere")
		}
	}
}

// areRequestsNormal requires enough writes to tell.
func (w *weighing) areRequestsNormal() bool {
	writes := 0.0
	for _, b := range w.Budgets {
		if isOfRequests(b) && b.Seconds >= slowMean/2 {
			return false
		}
		if b.Work == budget.Write {
			writes += b.Count
		}
	}
	return writes >= fewestNormal && !slices.ContainsFunc(w.findings, isSlowRequests)
}

// dropHarmless keeps only the members that are slow on average, with their symptoms.
func (w *weighing) dropHarmless(why string) {
	slowNodes := map[string]bool{}
	for _, i := range w.matching(func(f checks.Finding) bool { return diagnose.IsDelay(f.Observation.Kind) }) {
		switch f := w.findings[i]; f.Observation.Kind {
		case c.WALFsyncSlow, c.BackendCommitSlow, c.MemberStalled, c.PeerLatencyHigh, c.CPUThrottled, c.Defragmenting:
			isSlow := meanOf(f) >= notableMean || (f.Status.Bad() && !isSuspect(f) && !f.Observation.Logged)
			if m := w.Etcd.On(nodeOf(f)); m != nil && f.Observation.Kind == c.BackendCommitSlow {
				isSlow = isSlow || m.Commit.Window.Mean() >= 2*notableMean
			}
			if f.Observation.Kind == c.MemberStalled && !f.Status.Bad() { // only etcd's probes suggest it
				isSlow = isSlow && !w.isFast(nodeOf(f), inStorage)
			}
			for _, node := range append(f.Values(c.Peer), nodeOf(f)) {
				slowNodes[node] = slowNodes[node] || isSlow
			}
		}
	}
	for _, i := range w.matching(func(f checks.Finding) bool { return f.Observation.Kind == c.PacketLoss && f.Status.Bad() }) {
		node := nodeOf(w.findings[i])
		slowNodes[node] = slowNodes[node] || w.isSlowerThanSiblings(node)
	}
	for i, f := range w.findings {
		k, isCounted := f.Observation.Kind, f.Observation.Logged || f.Has(timeline.Recalled) // however few of all requests it was
		isSymptom := f.Status == checks.Warning && (k == c.EtcdSlow || k == c.WatchCacheLagging || (isCounted && (k == c.APISlow || k == c.StorageSlow || w.isStrayTimeout(f))))
		if f.Status.Bad() && !f.Has(c.Bottleneck) && !slowNodes[nodeOf(f)] && ((isSuspect(f) && isCurrent(f)) || (isSymptom && !f.Observation.Over())) {
			w.demote(i, why)
		}
	}
}

// isStrayTimeout reports whether an API server logged timeouts of etcd that none of its counters of failed requests shows.
func (w *weighing) isStrayTimeout(f checks.Finding) bool {
	isCounter := func(other checks.Finding) bool {
		return other.Observation.Kind == c.StorageFailing && !other.Observation.Logged
	}
	counters := slices.DeleteFunc(slices.Clone(w.findings), func(other checks.Finding) bool { return !isCounter(other) || nodeOf(other) != nodeOf(f) })
	showsErrors := func(counter checks.Finding) bool { return counter.Status != checks.OK || counter.Number("errors") > 0 }
	return diagnose.IsEtcdTimeout(f) && len(counters) > 0 && !slices.ContainsFunc(counters, showsErrors)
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
		if stored := b.Find(budget.Storage).Seconds; b.Work == budget.Write && b.Count >= fewestNormal && stored > 0 {
			fastestWrite = min(cmp.Or(fastestWrite, stored), stored)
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
			return !outrun
		}
		if peers := f.Values(c.Peer); len(peers) > 0 && !slices.ContainsFunc(peers, isSlow) {
			w.demote(i, "that is an average of the last minute, and the link is faster now")
		}
	}
}
