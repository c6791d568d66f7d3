package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A dependence says how a condition bears on the failure of a function.
type dependence int

// The kinds of dependence, from the weakest.
const (
	unlinked dependence = iota
	onPath              // it can make the function fail
	needs               // it shows that a function which this one needs fails
	shows               // it shows the same failure
)

var linkReasons = map[dependence]string{
	onPath: "the function depends on that", needs: "it needs another function that does not work", shows: "that is how the function fails",
}

// conditionsOnPath lists the possible causes of a function's failure, the best first.
func (t *topology) conditionsOnPath(f function.Function, effect *observation, tree tree) (out []edge) {
	links := map[*observation]dependence{}
	for _, o := range t.all {
		if o.State != c.Present || !o.Status.Bad() || o.Over() || t.restates(tree.root(o)) {
			continue
		}
		if links[o] = t.link(o, f, effect); links[o] != unlinked {
			out = append(out, edge{o, effect, concurrent, 1, linkReasons[links[o]], t.fitOnPath(o, f, effect, tree)})
		}
	}
	slices.SortStableFunc(out, func(x, y edge) int {
		a, b := x.cause, y.cause
		return cmp.Or(cmp.Compare(links[b], links[a]), compareRoots(a, b))
	})
	return out
}

func (t *topology) link(o *observation, f function.Function, effect *observation) dependence {
	s := t.subject(o)
	asBad := func(g function.Function) bool { return s.Shows(g).Compare(t.subject(effect).Shows(f)) >= 0 }
	switch {
	case o.Kind == effect.Kind && (o.Check == effect.Check || !asBad(f)):
		return unlinked // they are siblings, or it is the lesser failure
	case asBad(f):
		return shows
	case slices.ContainsFunc(function.All, func(g function.Function) bool { return f.Needs(g) && asBad(g) }):
		return needs
	case isFunction(o) && sameSubject(o, effect) && trait.ClassOf(o.Blames) == trait.Specific && o.Kind != effect.Kind:
		return needs // one policy is behind both, and this finding is about the stage at which it acts
	case s.OnPath(f), t.timesOut(o, f, effect):
		return onPath
	}
	return unlinked
}

// timesOut reports whether a delay in a function that f needs can be why a request of f got no response in time.
func (t *topology) timesOut(o *observation, f function.Function, effect *observation) bool {
	if !effect.Has(c.Silent) || o.number(c.Latency) < shortest[c.APISlow] {
		return false
	}
	// The API server counts a request when it ends, so its metrics may not show a stall of etcd yet.
	p := origin(o)
	if slices.Contains(slowMember, o.Kind) && f.Needs(function.Read) && writePath.move(t, &p) {
		return true
	}
	return slices.ContainsFunc(function.All, func(g function.Function) bool { return f.Needs(g) && t.subject(o).Shows(g).Bad() })
}

// unless returns a misfit unless a test holds.
func unless(holds bool, m Misfit) Misfit {
	if holds {
		return fits
	}
	return m
}

// fitOnPath says whether a condition on the path of a function can account for its failure.
func (t *topology) fitOnPath(o *observation, f function.Function, effect *observation, tree tree) Misfit {
	cause, root, p := t.subject(o), t.subject(tree.root(o)), origin(o)
	fails := effect.Status == checks.Critical
	there := (o.node != "" && (o.node == effect.node || slices.Contains(effect.Values(c.Node), o.node))) ||
		slices.Contains(o.Values(c.Node), effect.node)
	_, delay := delays[o.Kind]
	onOtherNode, onTooFew := effect.node != "" && o.node != "", fails && cause.Partial
	switch {
	case !agrees(&p, effect, names...), delay && len(effect.Values(c.Resource)) > 0: // a delay rejects no request
		return OtherKind
	case sameSubject(o, effect):
		return fits
	case effect.Has(function.NoNodeFits):
		return unless(o.Kind == c.PodsUnschedulable, OtherKind) // the scheduler itself works
	case !there && t.onlySinceStartup(o), !timely(o, effect):
		return OtherTime
	case trait.ClassOf(effect.Blames) == trait.Specific && !tree.passes(o, effect.Blames):
		return OtherKind
	case !there && trait.HarmOf(o.Kind) == trait.Nodes && (onOtherNode || onTooFew):
		return OtherPlace
	case f == function.Redundancy:
		return unless(cause.Shows(f).Bad() || there, OtherPlace)
	case !there && cause.Redundant && trait.HarmOf(o.Kind) >= trait.Container && !cause.Shows(f).Bad():
		return OtherPlace // other instances do its work
	case cause.Shows(f).Compare(t.subject(effect).Shows(f)) >= 0:
		return fits
	case !cause.IsAddOnOf(f) && (impact.Local(cause) || impact.Local(root)):
		return OtherPlace
	case t.chronic(o) && !t.chronic(effect), fails && t.workedDespite(o, f, effect), o.Has(timeline.Resumed):
		return OtherTime
	case t.timesOut(o, f, effect):
		return fits
	case o.number(c.Latency) > 0 && (fails || effect.number(c.Latency) == 0):
		return unless(o.number(c.Latency) >= clientTimeout, TooSmall)
	case o.number(c.Latency) > 0:
		return unless(2*max(t.delay(o), o.number(c.Latency)) >= effect.number(c.Latency), TooSmall)
	}
	isLatent := trait.Has(o.Kind, trait.Latent) && !o.Has(c.Failure)
	isSideEffect := tree.root(o).class() == trait.Symptom && !cause.Shows(f).Bad() && !cause.IsAddOnOf(f) && !trait.OfProgram(o.Kind)
	return unless(!fails || o.Status != checks.Warning || (!isLatent && !isSideEffect), TooSmall)
}

// sameSubject reports whether two findings name the same webhook, policy or workload.
func sameSubject(a, b *observation) bool {
	return slices.ContainsFunc([]c.Key{c.Webhook, c.Policy, c.Owner, c.StorageClass}, func(k c.Key) bool { return overlap(k, a.Values(k), b.Values(k)) })
}

// passes reports whether an observation or one of its causes is evidence of a condition.
func (t tree) passes(o *observation, k c.Kind) bool {
	return o.Kind == k || o.Blames == k || t[o.index] != nil && t.passes(t[o.index].cause, k)
}

// chronic reports whether a condition has held for so long that it is not what brought the operator.
func (t *topology) chronic(o *observation) bool {
	from := cmp.Or(o.Observation.Course.First, o.During.From)
	return max(o.number(c.Lasted), o.number(c.Age)) >= impact.Chronic.Seconds() || !from.IsZero() && t.latest.Sub(from) >= impact.Chronic
}

// workedDespite reports whether a function succeeded, at the place of its failure, long after a condition began.
func (t *topology) workedDespite(o *observation, f function.Function, failure *observation) bool {
	return slices.ContainsFunc(t.byKind[f.Failure()], func(x *observation) bool {
		success := t.subject(x).Success()
		return !success.IsZero() && x.node == failure.node && t.began(o) > t.latest.Sub(success)+aftermath
	})
}

// restates reports whether an observation is a message which says no more than that something failed.
func (t *topology) restates(o *observation) bool {
	return o.Logged && !o.Has(c.Fatal) && t.precision(o) == c.Restates
}

// adoptMessages puts such messages on the path of a function below its failure.
func (s *solver) adoptMessages(f function.Function, failure *observation) {
	for _, o := range s.all {
		isUnexplainedMessage := s.tree[o.index] == nil && o != failure && o.Status.Bad() && s.restates(o)
		if isUnexplainedMessage && s.subject(o).OnPath(f) && compatible(o.node, failure.node) && timely(failure, o) {
			s.explain(o, []edge{newEdge(failure, o, concurrent, 1, "it is an error on the function's path")})
		}
	}
}

// lastError returns the latest message on the path of a failing function that has not ended, or nil.
func (t *topology) lastError(f function.Function, failure *observation) *checks.Finding {
	found := slices.DeleteFunc(slices.Clone(t.all), func(o *observation) bool {
		return !o.Logged || o == failure || !o.Status.Bad() && !o.Has(c.Ongoing) || o.Over() || !t.subject(o).OnPath(f) ||
			!compatible(o.node, failure.node) || impact.Local(t.subject(o))
	})
	if len(found) == 0 {
		return nil
	}
	return slices.MinFunc(found, func(a, b *observation) int {
		return cmp.Or(cmp.Compare(b.Says, a.Says), b.During.To.Compare(a.During.To))
	}).Finding
}

// servedBy reports whether the log of a program can show why a function fails.
func (o *observation) servedBy(program c.Program) bool {
	f, ok := function.Of(o.Kind)
	programs := trait.Programs(o.Kind)
	return ok && (slices.Contains(programs, program) || len(programs) == 0 && program == c.APIServer && f != function.DNS)
}
