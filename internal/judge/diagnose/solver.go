package diagnose

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
)

// A solver gives each observation its cause.
type solver struct {
	*topology
	tree tree
	// proposed has every edge that a source has offered for each observation, with its misfit.
	proposed [][]edge
}

// solve asks three sources for the causes of each observation that has none yet: the rows of the model, the paths of the
// functions, and the changed settings. The later two need the tree so far, which says whether a condition is chronic or
// confined, and which failures a setting must explain. The fourth source, the latency budget, has had its turn in [FollowLeads].
func (t *topology) solve() *solver {
	s := t.newSolver()
	s.followModel()
	s.confine()
	s.followFunctions()
	s.followSettings()
	s.rejectOutweighed()
	return s
}

func (t *topology) newSolver() *solver {
	return &solver{topology: t, tree: make(tree, len(t.all)), proposed: make([][]edge, len(t.all))}
}

// explain puts an observation below the first of its possible causes that fits. It returns that one's index, or -1.
func (s *solver) explain(effect *observation, causes []edge) int {
	chosen := -1
	for i, e := range causes {
		if s.tree.descends(e.cause, effect) {
			continue
		}
		if e.misfit = s.test(e); e.misfit == fits && chosen < 0 {
			chosen = i
		}
		s.proposed[effect.index] = append(s.proposed[effect.index], e)
	}
	if chosen >= 0 {
		s.tree[effect.index] = &causes[chosen]
	}
	return chosen
}

func (s *solver) followModel() {
	incoming, refused := s.edges()
	if s.promote(incoming) {
		incoming, refused = s.edges()
	}
	s.proposed = refused
	effects := slices.DeleteFunc(slices.Clone(s.all), func(o *observation) bool { return len(incoming[o.index]) == 0 })
	// In a cycle, the observation that chooses last remains the root.
	slices.SortStableFunc(effects, func(a, b *observation) int { return compareRoots(b, a) })
	for _, o := range effects {
		slices.SortStableFunc(incoming[o.index], compareEdges)
		s.explain(o, incoming[o.index])
	}
	for moved := true; moved; {
		moved = false
		for _, o := range slices.Backward(effects) {
			moved = s.tree.lower(o, incoming[o.index]) || moved
		}
	}
}

// edges lists what the model offers as the cause of each observation: those that fit, and the others.
func (t *topology) edges() (incoming, refused [][]edge) {
	incoming, refused = make([][]edge, len(t.all)), make([][]edge, len(t.all))
	for _, o := range t.all {
		var edges []edge
		if o.State == c.Present {
			edges = slices.Concat(t.supportedEffects(o), t.duplicates(o), t.messagesOf(o), t.wrappers(o), t.gaps(o), t.delayedByBottleneck(o), t.failuresOfItsPods(o))
		} else if o.subThreshold {
			edges = t.effects(o)
		}
		for _, e := range edges {
			if e.misfit = t.test(e); e.misfit == fits {
				incoming[e.effect.index] = append(incoming[e.effect.index], e)
			} else {
				refused[e.effect.index] = append(refused[e.effect.index], e)
			}
		}
	}
	for i, causes := range incoming {
		var chronic []edge
		incoming[i], chronic = t.preferNew(causes)
		refused[i] = append(refused[i], chronic...)
	}
	return incoming, refused
}

// confine frees what belongs to another namespace than its root, or to other episodes. A finding that covers both, such as a
// controller's log, would join them.
func (s *solver) confine() {
	for _, e := range s.tree.byDepth() {
		whole := edge{cause: s.tree.root(e.effect), effect: e.effect}
		switch root := whole.cause; {
		case root == e.cause:
			continue
		case impact.Apart(*root.Finding, *e.effect.Finding) && impact.Beyond(*root.Finding, *e.effect.Finding):
			whole.misfit = OtherPlace
		case e.effect.isStall() && recursWithout(whole), outlastsCount(whole):
			whole.misfit = OtherTime
		default:
			continue
		}
		s.tree[e.effect.index] = nil
		s.proposed[e.effect.index] = append(s.proposed[e.effect.index], whole)
	}
}

// followFunctions explains each measured failure of a function by a condition on its path.
func (s *solver) followFunctions() {
	for _, f := range function.All {
		for _, effect := range s.present(f.Failure()) {
			if s.tree[effect.index] == nil && s.explain(effect, s.conditionsOnPath(f, effect, s.tree)) < 0 {
				s.adoptMessages(f, effect)
			}
			s.joinAddOn(f, s.tree.root(effect))
		}
	}
}

// joinAddOn puts the findings about the workload of a failing add-on below the one that explains the failure of its function.
func (s *solver) joinAddOn(f function.Function, root *observation) {
	for _, o := range s.all {
		isItsWorkload := o.Subject.Name != "" && o.Subject.Name == string(root.Subject.Program) && s.subject(o).IsAddOnOf(f)
		isOtherRoot := o != root && s.tree[o.index] == nil && o.active()
		saysNoMore := o.Kind != c.ConfigChanged && o.class() <= root.class()
		if isItsWorkload && isOtherRoot && saysNoMore {
			s.explain(o, []edge{newEdge(root, o, duplicate, 0, "it is about the same add-on")})
		}
	}
}

// followSettings explains each remaining root by a changed setting. Broken references come last, as a changed flag can
// explain those in turn.
func (s *solver) followSettings() {
	settings := s.changedSettings()
	if len(settings) == 0 {
		return
	}
	others := slices.DeleteFunc(slices.Clone(s.all), func(o *observation) bool { return o.Kind == c.ConfigChanged })
	for _, o := range others {
		s.preferSetting(o, settings)
	}
	for _, root := range slices.Concat(others, s.byKind[c.ConfigChanged]) {
		// An unfinished edit made the change, and no other edit is accepted until it is undone.
		if s.tree[root.index] != nil || !root.active() || root.Kind == c.EditUnfinished {
			continue
		}
		candidates, refused := s.settingCandidates(root, settings)
		var edges []edge
		for _, x := range candidates {
			edges = append(edges, x.edgeTo(root))
		}
		if i := s.explain(root, append(edges, refused...)); i >= 0 {
			candidates[i].markAsCause(root, candidates[i+1:])
		}
	}
}

// preferSetting frees a failure from the delay that was taken for its cause, if a broken setting accounts for it. A busy node
// could be behind any failure, and the setting is behind this one.
func (s *solver) preferSetting(failure *observation, settings []changedSetting) {
	e := s.tree[failure.index]
	if _, isDelay := delays[failure.Kind]; e == nil || isDelay || !failure.active() {
		return
	}
	if _, isDelay := delays[e.cause.Kind]; !isDelay {
		return
	}
	if candidates, _ := s.settingCandidates(failure, settings); len(candidates) > 0 && candidates[0].explainsFailure() {
		s.tree[failure.index] = nil
	}
}
