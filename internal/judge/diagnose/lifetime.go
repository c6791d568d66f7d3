package diagnose

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/function"
)

// current reports whether an observation is trouble that is known to hold now.
func (o *observation) current() bool {
	return o.Status.Bad() && !o.Over() && !o.Has(function.SinceStartup) && o.Observation.Course.Phase != c.PhaseUndated
}

// onlySinceStartup reports whether an observation rests on counts since startup, and nothing shows the same
// condition on its instance now. Its effects do not, as they can have other causes.
func (t *topology) onlySinceStartup(o *observation) bool {
	return o.Has(function.SinceStartup) && !slices.ContainsFunc(t.byKind[o.Kind], func(other *observation) bool {
		return other.current() && compatible(other.node, o.node)
	})
}

// supportedEffects lists the effects of an observation. Counts since startup explain no current trouble
// while all of that is on other nodes: a fault that still held would show on its own node too.
func (t *topology) supportedEffects(o *observation) []edge {
	effects := t.predict(o)
	onOwnNode := func(e edge) bool { return e.misfit == fits && e.effect.current() && compatible(e.effect.node, o.node) }
	if !t.onlySinceStartup(o) || slices.ContainsFunc(effects, onOwnNode) {
		return effects
	}
	for i, e := range effects {
		if e.effect.current() {
			effects[i].misfit = OtherTime
		}
	}
	return effects
}
