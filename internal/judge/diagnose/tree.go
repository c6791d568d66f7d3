package diagnose

import (
	"cmp"
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/order"
)

// A tree holds the chosen cause of each observation, or nil for a root.
type tree []*edge

// compareEdges orders the model's edges to one effect, the best-evidenced first.
func compareEdges(a, b edge) int {
	return cmp.Or(
		order.TrueFirst(!a.cause.isUndatedCount(), !b.cause.isUndatedCount()),
		cmp.Compare(b.strength, a.strength),
		cmp.Compare(b.cause.class(), a.cause.class()),
		order.TrueFirst(a.cause.Has(c.Fatal), b.cause.Has(c.Fatal)),
		cmp.Compare(a.steps, b.steps),
		compareRoots(a.cause, b.cause),
	)
}

// lower moves an observation below the last stage between its cause and itself.
// Its root stays the same.
func (t tree) lower(o *observation, edges []edge) bool {
	first := t[o.index]
	if first == nil {
		return false
	}
	for i, e := range edges {
		stage := e.strength > duplicate && (o.Logged || !e.cause.Logged || first.cause.Logged)
		// The other signs of a slow disk are side effects, not stages.
		sideEffect := first.cause.Kind == c.WALFsyncSlow && (slices.Contains(slowMember, e.cause.Kind) || e.cause.Kind == c.LeaderChanges)
		stage = stage && !sideEffect
		if stage && t.depth(e.cause) > t.depth(t[o.index].cause) && t.descends(e.cause, first.cause) && !t.descends(e.cause, o) {
			t[o.index] = &edges[i]
		}
	}
	return t[o.index] != first
}

// descends reports whether o is the ancestor or is below it.
func (t tree) descends(o, ancestor *observation) bool {
	for o != ancestor && t[o.index] != nil {
		o = t[o.index].cause
	}
	return o == ancestor
}

func (t tree) root(o *observation) *observation {
	for t[o.index] != nil {
		o = t[o.index].cause
	}
	return o
}

func (t tree) depth(o *observation) (n int) {
	for ; t[o.index] != nil; o = t[o.index].cause {
		n++
	}
	return n
}

// byDepth lists the edges so that each effect comes after its cause.
func (t tree) byDepth() []*edge {
	edges := slices.DeleteFunc(slices.Clone(t), func(e *edge) bool { return e == nil })
	slices.SortStableFunc(edges, func(a, b *edge) int { return cmp.Compare(t.depth(a.effect), t.depth(b.effect)) })
	return edges
}
