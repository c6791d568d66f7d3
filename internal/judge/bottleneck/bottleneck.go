// Package bottleneck weighs the findings about load and latency against the latency budget.
//
// A slow cluster crosses many thresholds at once, and a healthy one crosses a few. The budget says which of them matter:
//
//   - If requests are slow, the stage with most of their time leads to some possible causes (branches.go). The solver of
//     package diagnose takes the first that fits, which is flagged as the [condition.Bottleneck]. The diagnosis puts the other
//     delays below it. Possible causes that are far smaller become advice, and its problem lists them as rivals.
//   - A smaller rise counts only if a measurement names its cause. So does a limit or a competing process that makes an API server
//     pause, or leaves a component no time to respond.
//   - If requests are as fast as usual, host load and a few slow samples become advice, and earlier delays and timeouts have ended.
//
// Where neither is measured, the findings stay as they are.
//
// # Thresholds
//
// The mean latency of requests decides which rule applies:
//
//   - From 250 ms, requests are slow. If they also take ten times as long as usual, reads or writes are impaired, unless
//     the only cause is host load. For example, a slow disk that turns writes of 16 ms into 1.5 s impairs writes.
//   - From 125 ms and three times the usual latency, there is a smaller rise. A slow disk, link or webhook, an APF queue, a
//     limit, a competing process or a client counts as its measured cause.
//     From 50 ms, such a rise counts as the effect of a client that gives the API servers most of their work.
//   - Under 125 ms, requests are fast. So they are under 250 ms if the median is under 100 ms. A member that is slow on
//     average is still reported.
//
// Host load explains the API server's own time only if its threads wait for a CPU, and if its reads are delayed too.
//
// If no measured shortage accounts for a member's unexplained time, its disk is the cause when WAL fsync has a mean of at
// least 50 ms and a p99 of at least 500 ms. Otherwise CPU starvation or packet loss is inferred.
package bottleneck

import (
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

// Heuristics, in seconds where they are times.
const (
	// slowMean is a quarter of Kubernetes' SLO. Below it, a rise needs a measured cause. Below half of it, requests are fast.
	slowMean = 0.25
	// fewestNormal is how many writes show that requests are normal.
	fewestNormal = 10
	// notableMean is the mean fsync, commit or RTT that matters whatever the requests take: half of etcd's heartbeat interval.
	notableMean = 0.05
	// farSlower is how many times longer something takes than usual, or than on another node, if it stands out.
	farSlower = 3
)

// An Input is what a run measured.
type Input struct {
	// Start is when the window began. It is zero for files.
	Start   time.Time
	Budgets []budget.Budget
	Etcd    budget.Etcd
	// HasCompetitor holds the nodes on which something uses more CPU than any component.
	HasCompetitor map[string]bool
	// RunQueueWait is the time in each second that the API server's threads wait for a CPU, on the nodes that measured it.
	RunQueueWait map[string]float64
}

// A weighing revises a copy of the findings.
type weighing struct {
	Input
	findings []checks.Finding
	causes   []int    // the findings of the bottleneck
	fast     fastPart // empty if nothing is known to be fast
}

// steps run once, in this order.
var steps = []func(*weighing){
	(*weighing).dropOutdatedRTTs,
	(*weighing).endEarlier,

	(*weighing).locate,
	(*weighing).blameCompetitors,
	(*weighing).flagCauses,

	(*weighing).doubtMTU,
	(*weighing).showPauses,
	(*weighing).showImpairment,
	(*weighing).narrowToVerbs,
	(*weighing).outweighOthers,
	(*weighing).dropHarmless,
	(*weighing).showRiseBehindClient,
}

// Weigh returns the revised findings, in the same order.
func (in Input) Weigh(findings []checks.Finding) []checks.Finding {
	w := &weighing{Input: in, findings: slices.Clone(findings)}
	for _, step := range steps {
		step(w)
	}
	return w.findings
}

// A fastPart says what was measured as fast, which makes host load and a few slow samples harmless.
type fastPart string

const (
	allRequests  fastPart = "requests are fast on average"
	etcdRequests fastPart = "the API servers' requests to etcd are fast on average"
)

// locate finds the bottleneck by the first kind of evidence that leads to one, and notes what is fast beside it.
func (w *weighing) locate() {
	slow, isSlow := slowest(w.findings, w.Budgets)
	if w.causes = w.follow(ofStalls, budget.Budget{}); len(w.causes) > 0 {
		if isSlow && hasMeasuredStage(slow) { // the other API servers may wait for something else
			w.causes = append(w.causes, w.follow(ofSlowRequests, slow)...)
		}
		return
	}
	if isSlow {
		w.causes = w.follow(ofSlowRequests, slow)
		if inStorage(slow) < slowMean/2 {
			w.fast = etcdRequests
		}
		return
	}
	if w.causes = w.follow(ofPauses, budget.Budget{}); len(w.causes) > 0 {
		return
	}
	switch w.causes = w.causeOfRise(); {
	case len(w.causes) > 0:
		if diagnose.IsBeforeEtcd(w.findings[w.causes[0]].Observation.Kind) && w.IsStorageFast("") {
			w.fast = etcdRequests
		}
	case w.areRequestsNormal():
		w.fast = allRequests
	case !slices.ContainsFunc(w.Budgets, isOfRequests):
		w.causes = w.follow(ofEtcdAlone, budget.Budget{})
	}
}

// Undecided returns the findings that a longer window could still change.
func (in Input) Undecided(findings []checks.Finding) []checks.Finding {
	revised := in.Weigh(findings)
	if slices.ContainsFunc(revised, func(f checks.Finding) bool { return f.Has(c.Bottleneck) && !f.Has(c.Inferred) }) {
		return nil
	}
	if w := (weighing{Input: in, findings: findings}); w.areRequestsNormal() {
		return slices.DeleteFunc(revised, func(f checks.Finding) bool {
			isInBudget := movesWithSlowness(f) || slices.Contains([]c.Kind{c.EtcdSlow, c.StorageSlow, c.WatchCacheLagging}, f.Observation.Kind)
			return !f.Status.Bad() && isInBudget && meanOf(f) < notableMean
		})
	}
	return revised
}

func isOfRequests(b budget.Budget) bool { return b.Work == budget.Write || b.Work == budget.Read }

// isCurrent reports whether a finding is a measurement or a message of the present.
func isCurrent(f checks.Finding) bool {
	return f.Gap == nil && !f.Observation.Over() && !f.Has(timeline.Recalled)
}

func isSlowRequests(f checks.Finding) bool {
	isAboutRequests := slices.Contains([]c.Kind{c.APISlow, c.StorageSlow, c.AdmissionSlow}, f.Observation.Kind)
	isMeasuredNow := isCurrent(f) && !f.Observation.Logged
	return isAboutRequests && isMeasuredNow && f.Status.Bad()
}

// slowest returns the budget of the slowest requests that a finding complains of. Writes go before reads that are not far slower.
// Likewise, requests that have become slow go before those that are usually slow, such as a server's deletions of whole collections.
func slowest(findings []checks.Finding, budgets []budget.Budget) (worst budget.Budget, found bool) {
	weight := func(b budget.Budget) float64 {
		seconds := b.Seconds
		if b.Work == budget.Read {
			seconds /= 2
		}
		if b.Seconds < farSlower*b.UsualSeconds {
			seconds /= 2
		}
		return seconds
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
			if isOfSameRequests(b, f) {
				worst.UsualSeconds = usualOf(b, f)
				break
			}
		}
	}
	return worst, found
}

// Corrected returns the budgets as every view shows them. A bottleneck outside the network delays etcd's probes too, so
// their RTT then counts as unexplained. Behind a member that is defragmented, the unexplained time is the wait for that.
func Corrected(budgets []budget.Budget, findings []checks.Finding) []budget.Budget {
	delaysProbes := func(f checks.Finding) bool {
		return f.Has(c.Bottleneck) && f.Observation.Kind != c.PeerLatencyHigh && f.Observation.Kind != c.PacketLoss
	}
	if !slices.ContainsFunc(findings, delaysProbes) {
		return budgets
	}
	var corrected []budget.Budget
	for _, b := range budgets {
		b = b.WithoutProbes()
		for _, f := range findings {
			if f.Observation.Kind == c.Defragmenting && f.Has(c.Bottleneck) && nodeOf(f) == b.Target.Node {
				b = b.WithRestIn(budget.Defrag, f.Target.Name)
			}
		}
		corrected = append(corrected, b)
	}
	return corrected
}

var queueKinds = []c.Kind{c.ClientThrottled, c.QueueBacklog, c.QueueSlow, c.ControllerSlow, c.SchedulingSlow}

// BudgetOf returns the budget of the slow work among a problem's findings, or nil. The first finding is the root.
func BudgetOf(problem []checks.Finding, budgets []budget.Budget) *budget.Budget {
	root := problem[0]
	if slices.Contains(queueKinds, root.Observation.Kind) {
		i := slices.IndexFunc(budgets, func(b budget.Budget) bool {
			isItsQueue := root.Values(c.Queue) == nil || slices.Contains(root.Values(c.Queue), b.Queue)
			return !isOfRequests(b) && b.Target.Is(root.Target) && isItsQueue
		})
		if i >= 0 {
			return &budgets[i]
		}
	}
	isAboutDelay := diagnose.IsDelay(root.Observation.Kind) || slices.ContainsFunc(problem, func(f checks.Finding) bool { return f.Has(c.Bottleneck) })
	if b, ok := slowest(problem, budgets); ok && isAboutDelay {
		return &b
	}
	if rises := risen(budgets, slowMean/2); len(rises) > 0 && root.Has(c.Bottleneck) {
		return &rises[0]
	}
	return nil
}

// edit returns a finding for changes. It copies what the finding shares with the input.
func (w *weighing) edit(i int) *checks.Verdict {
	f := &w.findings[i]
	f.Marks = slices.Clone(f.Marks)
	f.Numbers = maps.Clone(f.Numbers)
	return f.Revise()
}

// demote makes a finding advice that cannot be a cause.
func (w *weighing) demote(i int, why string) { w.setAside(i, revise.Demote, why) }

func (w *weighing) setAside(i int, how func(*checks.Finding, string), why string) {
	v := w.edit(i)
	if v.Status.Bad() {
		how(&w.findings[i], why)
		v.Observation.State = c.Unobserved
		v.Note(checks.NoteExcuse, "%s", why)
	}
	delete(v.Numbers, string(c.Mean))
	v.Marks = slices.DeleteFunc(v.Marks, func(m string) bool { return m == string(c.Inferred) || m == string(c.Ongoing) })
}

// matching returns the current findings that are advice or worse, and match.
func (w *weighing) matching(match func(checks.Finding) bool) (indexes []int) {
	for i, f := range w.findings {
		isAdviceOrWorse := f.Status.Bad() || f.Status == checks.Info
		if isAdviceOrWorse && isCurrent(f) && match(f) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func nodeOf(f checks.Finding) string {
	_, node := diagnose.Locate(f)
	return node
}

func meanOf(f checks.Finding) float64 {
	mean, _ := f.Measured(c.Mean)
	return mean
}

// movesWithSlowness reports whether a finding is one of the measurements that any slowness moves, and that can pass for its cause.
func movesWithSlowness(f checks.Finding) bool {
	switch f.Observation.Kind {
	case c.CPUStarved, c.IOWait, c.WALFsyncSlow, c.BackendCommitSlow, c.MemberStalled, c.PeerLatencyHigh:
		return f.Status != checks.Critical && f.Observation.Course.Phase != c.PhaseRecurring
	}
	return f.Observation.Kind == c.PacketLoss && f.Has(c.Inferred)
}

func (w *weighing) flagCauses() {
	for _, i := range w.causes {
		v := w.edit(i).Flag(c.Bottleneck)
		v.Thin, v.Observation.State = false, c.Present
		revise.Promote(&w.findings[i], "the slow requests spend most of their time there")
	}
}

// outweighOthers makes advice of the measurements that lost to the bottleneck, unless they are its symptoms on the same node.
func (w *weighing) outweighOthers() {
	if len(w.causes) == 0 {
		return
	}
	for _, i := range w.matching(movesWithSlowness) {
		f := w.findings[i]
		isBesideCause := slices.ContainsFunc(w.causes, func(cause int) bool { return nodeOf(w.findings[cause]) == nodeOf(f) })
		isItsSymptom := f.Status.Bad() && isBesideCause && f.Target.Component != collectors.Host
		if !slices.Contains(w.causes, i) && !isItsSymptom {
			w.setAside(i, revise.Outweigh, "the slow requests spend their time elsewhere")
		}
	}
}
