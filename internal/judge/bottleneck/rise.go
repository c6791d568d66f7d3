package bottleneck

import (
	"cmp"
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/budget"
)

// risen returns the budgets of the requests that are not fast, and take several times as long as usual, the slowest first.
func risen(budgets []budget.Budget) []budget.Budget {
	rises := slices.DeleteFunc(slices.Clone(budgets), func(b budget.Budget) bool {
		isComparable := isOfRequests(b) && b.Count >= fewestNormal/2 && b.UsualSeconds > 0
		return !isComparable || b.Seconds < max(slowMean/2, sameOrder*b.UsualSeconds)
	})
	slices.SortStableFunc(rises, func(a, b budget.Budget) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return rises
}

// causeOfRise returns the cause of a rise that crosses no threshold. Any busy moment gives such a rise, so time that is
// unexplained counts only beside something that takes the CPUs, loses packets or sends too much.
func (w *weighing) causeOfRise() []int {
	for _, b := range risen(w.Budgets) {
		var causes []int
		if hasMeasuredStage(b) || isNotablePart(b, b.Find(budget.Unread).Seconds) || (isNotablePart(b, b.Find(budget.Network).Seconds) && w.isOneMemberDistant()) {
			causes = w.causeOf(b)
		} else if causes = firstOf(w.limits(w.slowNode(b)), w.measured(c.PacketLoss, "")); len(causes) == 0 {
			causes = firstOf(w.competitors(w.slowNode(b)), w.demand())
		}
		if len(causes) > 0 {
			return causes
		}
	}
	return nil
}

// hasMeasuredStage reports whether requests spend much of their time in a queue, a webhook, a disk, or a link that a kernel timed.
func hasMeasuredStage(b budget.Budget) bool {
	isHeld := b.Largest().Stage == budget.Admission || b.Largest().Stage == budget.Queue
	network, disk := b.Find(budget.Network), b.Find(budget.Fsync).Seconds+b.Find(budget.Commit).Seconds
	return isHeld || isNotablePart(b, disk) || (isNotablePart(b, network.Seconds) && !network.Probed)
}

func isNotablePart(b budget.Budget, seconds float64) bool {
	return seconds >= max(notableMean, b.Seconds/sameOrder)
}

// isOneMemberDistant reports whether the slow links share a member. Load on all nodes delays all probes alike.
func (w *weighing) isOneMemberDistant() bool { return len(w.Etcd.SlowEnds()) == 1 }
