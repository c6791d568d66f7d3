package bottleneck

import (
	"cmp"
	"math"
	"slices"

	"github.com/ktriage/ktriage/checks"
	apichecks "github.com/ktriage/ktriage/checks/apiserver"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/function"
)

// risen returns the budgets of the requests that take several times as long as usual and at least some seconds, the slowest first.
func risen(budgets []budget.Budget, least float64) []budget.Budget {
	rises := slices.DeleteFunc(slices.Clone(budgets), func(b budget.Budget) bool {
		isComparable := isOfRequests(b) && b.Count >= fewestNormal/2 && b.UsualSeconds > 0
		return !isComparable || b.Seconds < max(least, farSlower*b.UsualSeconds)
	})
	slices.SortStableFunc(rises, func(a, b budget.Budget) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return rises
}

// causeOfRise returns the cause of a rise that crosses no threshold.
func (w *weighing) causeOfRise() []int {
	for _, b := range risen(w.Budgets, slowMean/2) {
		if causes := w.follow(w.branchesOfRise(b), b); len(causes) > 0 {
			return causes
		}
	}
	return nil
}

// showRiseBehindClient reports a rise as the effect of a client that gives the API servers most of their work, even if requests
// are still fast. That is too little to call the client the bottleneck, which would set other delays aside.
func (w *weighing) showRiseBehindClient() {
	isDominant := func(i int) bool { return w.findings[i].Has(c.Dominant) }
	rises := risen(w.Budgets, notableMean)
	if len(w.causes) > 0 || len(rises) == 0 || !slices.ContainsFunc(w.demand(), isDominant) {
		return
	}
	b := rises[0]
	for i, f := range w.findings {
		if f.Check == apichecks.LatencyRise.ID && f.Target.Is(b.Target) && f.Status == checks.OK {
			v := w.edit(i).WithCause("requests are slower than usual: %s took %s on average (usually %s)",
				checks.Count(b.Count, string(b.Work)), checks.Seconds(b.Seconds), checks.Seconds(b.UsualSeconds))
			v.Observes(c.APISlow).Flag(function.Mild).With(c.Verb, b.Work.Verb()).Measure(c.Mean, b.Seconds).Observation.State = c.Present
			revise.Promote(&w.findings[i], "it rose while one client gave the API servers most of their work")
		}
	}
}

// branchesOfRise treats a rise like slow requests if it lies in a measured stage, or if more than the mean shows it.
func (w *weighing) branchesOfRise(b budget.Budget) []branch {
	isAtOneLink := isNotablePart(b, b.Find(budget.Network).Seconds) && w.isOneMemberDistant()
	if hasMeasuredStage(b) || isNotablePart(b, b.Find(budget.Unread).Seconds) || isAtOneLink {
		return ofSlowRequests
	}
	hasSlowTail := slices.ContainsFunc(w.findings, func(f checks.Finding) bool { return isSlowRequests(f) && f.Target.Is(b.Target) })
	if hasSlowTail && w.slowNode(b) != "" { // a busy moment would delay the other nodes too
		return slices.Concat(ofSmallRise, ofSlowRequests)
	}
	return ofSmallRise
}

// hasMeasuredStage reports whether requests spend much of their time in a queue, a webhook, KMS, a disk, or a link that a kernel timed.
func hasMeasuredStage(b budget.Budget) bool {
	isHeld := b.Largest().Stage == budget.Admission || b.Largest().Stage == budget.Queue
	network := b.Find(budget.Network)
	isInTimedLink := isNotablePart(b, network.Seconds) && !network.Probed
	return isHeld || isNotablePart(b, inBackends(b)) || isNotablePart(b, inDisk(b)) || isInTimedLink
}

func isNotablePart(b budget.Budget, seconds float64) bool {
	return seconds >= notableMean && diagnose.IsLongEnough(seconds, b.Seconds)
}

// isOneMemberDistant reports whether the slow links share a member. Load on all nodes delays all probes alike.
func (w *weighing) isOneMemberDistant() bool { return len(w.Etcd.SlowEnds()) == 1 }

// impairingRise is how many times longer than usual slow requests take if they impair their function.
const impairingRise = 10

// showImpairment lets a large rise impair reads or writes, once a bottleneck shows that it is more than a busy moment.
// The control plane's own load on a node does not show that, nor does a guess about unexplained time.
func (w *weighing) showImpairment() {
	isNamed := func(i int) bool {
		f := w.findings[i]
		isOwnLoad := f.Observation.Kind == c.CPUStarved && !w.HasCompetitor[nodeOf(f)]
		isGuess := f.Observation.Kind == c.MemberStalled && revise.Was(f, checks.RevisionPromoted)
		return !isOwnLoad && !isGuess
	}
	if !slices.ContainsFunc(w.causes, isNamed) {
		return
	}
	for _, b := range w.Budgets {
		for i, f := range w.findings {
			isRise := f.Check == apichecks.LatencyRise.ID || f.Observation.Kind == c.APIStalled
			isPresent := f.Status.Bad() && isCurrent(f)
			if !isRise || !isPresent || !f.Target.Is(b.Target) {
				continue
			}
			if usual := usualOf(b, f); usual == 0 || b.Seconds < max(slowMean, impairingRise*usual) {
				continue
			}
			v := w.edit(i).With(c.Verb, b.Work.Verb())
			v.Marks = slices.DeleteFunc(v.Marks, func(m string) bool { return m == string(function.Mild) })
		}
	}
}

// usualOf prefers the usual latency of a finding about the same requests, which may know that of the healthy runs.
func usualOf(b budget.Budget, f checks.Finding) float64 {
	if usual, _ := f.Measured(c.Usual); isOfSameRequests(b, f) {
		return usual
	}
	return b.UsualSeconds
}

func isOfSameRequests(b budget.Budget, f checks.Finding) bool {
	return math.Abs(meanOf(f)-b.Seconds) < 1e-5
}
