package impact

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/model/order"
)

// Chronic is the age from which trouble is not what brought the operator.
const Chronic = 24 * time.Hour

// Sort orders items by impact and by the state of their functions, the worst first, then by evidence, which may be nil,
// and then by how much they affect. Every cluster has some limited trouble, so of that the large and the new come first.
func Sort[T any](items []T, impact func(T) Impact, evidence func(a, b T) int) {
	type ranked struct {
		item T
		Impact
		urgency int
	}
	impacts, all := make([]Impact, len(items)), make([]ranked, len(items))
	for i, item := range items {
		impacts[i] = impact(item)
	}
	for i, x := range impacts {
		all[i] = ranked{items[i], x, x.UrgencyAmong(impacts)}
	}
	if evidence == nil {
		evidence = func(T, T) int { return 0 }
	}
	slices.SortStableFunc(all, func(a, b ranked) int {
		return cmp.Or(a.Level.Compare(b.Level), b.Function.Compare(a.Function), b.urgency-a.urgency, evidence(a.item, b.item), b.Size()-a.Size(),
			a.CompareAge(b.Impact))
	})
	for i, x := range all {
		items[i] = x.item
	}
}

// UrgencyAmong orders trouble of one level.
func (x Impact) UrgencyAmong(all []Impact) int {
	switch {
	case x.Lasted >= Chronic:
		return -2
	case x.Dormant:
		return -1
	case x.Level != Limited:
	case x.Pods >= manyPods:
		return 1
	case x.Quiet, slices.ContainsFunc(all, x.predates):
		return -1
	}
	return 0
}

// predates reports whether x was there well before other limited trouble that is not much smaller.
func (x Impact) predates(y Impact) bool {
	return y.Level == Limited && y.Lasted > 0 && x.Lasted > max(2*y.Lasted, y.Lasted+time.Minute) && (y.Pods == 0 || x.Pods < 2*y.Pods)
}

// CompareAge orders the newer trouble first, and trouble of unknown age last.
func (x Impact) CompareAge(y Impact) int {
	return cmp.Or(order.TrueFirst(x.Lasted > 0, y.Lasted > 0), cmp.Compare(x.Lasted, y.Lasted))
}

// Minor reports whether the cluster as a whole is unaffected at this level.
func (l Level) Minor() bool { return l == Limited || l == Risk }
