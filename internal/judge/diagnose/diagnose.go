package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

// A Diagnosis is the outcome of a run. Every finding is in Problems, Unknown or Rest.
type Diagnosis struct {
	Problems []Problem        // the most important first
	Ended    []Problem        // those that are over; their findings are in Rest too
	Unknown  []checks.Finding // gaps that no problem explains
	Rest     []checks.Finding // ok, info and out of scope
}

// A Problem is a finding that nothing else explains, with what it explains.
type Problem struct {
	Root     checks.Finding
	Siblings []checks.Finding // the same condition on other targets
	Symptoms []Symptom
	// AlsoPossible are roots of other problems that could explain some symptom.
	AlsoPossible []checks.Finding
	// Rivals are the findings outside it that were considered as a cause of one of its own.
	Rivals []Rival
	// Behind says why it comes after the problem before it. It is empty for the first.
	Behind Precedence

	Condition  c.Kind // of the root, or the cause that the root's evidence names
	Confidence Confidence
	Impact     impact.Impact // of the root and all that it explains
	// Candidates could explain a root that is not Confirmed, the nearest first.
	Candidates []Candidate
	// IsChangeProven says that the root is a blamed setting, and that more than time and place tie it to its effects.
	IsChangeProven bool
	// EqualSuspects are other changes to the file of a blamed setting, against which there is as much evidence.
	EqualSuspects []checks.Finding
	// Recurring is an error that the process of such a root keeps logging, or nil.
	Recurring *checks.Finding
	// Shared is set if several of its failures began together and have something in common.
	Shared Shared
	// Preexisting is set if its root was there well before a recent change that has caused another problem.
	Preexisting bool

	root    *observation
	concern concern
	isOld   bool
}

// A Symptom is a finding that another explains.
type Symptom struct {
	checks.Finding
	Because string
	Of      int // its direct cause: 0 is the root or a sibling, n is Symptoms[n-1]
	// Restates is set if it is the root's own fault, seen in another source.
	Restates bool

	coincident bool
}

// A Hop is one finding of a chain.
type Hop struct {
	Check  checks.ID         `json:"check"`
	Target collectors.Target `json:"target"`
}

// diagnose groups findings that involve at most one etcd.
func diagnose(findings []checks.Finding, nodes entity.Nodes) Diagnosis {
	t := newTopology(findings)
	t.names = nodes
	d := t.group()
	d.Problems = slices.DeleteFunc(d.Problems, func(p Problem) bool {
		if !t.overruled(p) {
			return false
		}
		for _, f := range p.Findings() {
			revise.Demote(&f, "the message names no cause, and every function on its path has worked since it began")
			d.Rest = append(d.Rest, f)
		}
		return true
	})
	t.markPreexisting(d.Problems)
	t.assess(d.Problems)
	t.assess(d.Ended)
	functions := assess.Functions(t.appendSubjects(nil))
	for i := range d.Problems {
		t.weigh(&d.Problems[i], functions)
	}
	return d
}

// group puts each finding under its best cause.
func (t *topology) group() Diagnosis {
	solved := t.solve()
	tree := solved.tree

	d := Diagnosis{Rest: make([]checks.Finding, 0, len(t.all))}
	var roots []*observation
	for _, o := range t.all {
		switch {
		case tree[o.index] != nil:
		case o.Status.Bad() || o.subThreshold || o.blame != nil || o.Ended():
			roots = append(roots, o)
		case o.Status == checks.Unknown:
			d.Unknown = append(d.Unknown, *o.Finding)
		default:
			d.Rest = append(d.Rest, *o.Finding)
		}
	}
	t.sortRoots(roots, tree)
	roots = solved.join(roots)
	problemOf := map[*observation]int{}
	for _, o := range roots {
		n := slices.IndexFunc(d.Problems, func(p Problem) bool { return siblings(p.root, o) })
		if n < 0 {
			n = len(d.Problems)
			d.Problems = append(d.Problems, Problem{Root: *o.Finding, root: o})
		} else {
			d.Problems[n].Siblings = append(d.Problems[n].Siblings, *o.Finding)
		}
		problemOf[o] = n
	}
	position := map[*observation]int{}
	for _, e := range tree.byDepth() {
		root := tree.root(e.effect)
		p := &d.Problems[problemOf[root]]
		restates := e.effect.Gap == nil && e.effect.restates(root)
		p.Symptoms = append(p.Symptoms, Symptom{*e.effect.Finding, e.because, position[e.cause], restates, e.strength == coincident})
		position[e.effect] = len(p.Symptoms)
	}
	for _, o := range t.all {
		if n, ok := problemOf[tree.root(o)]; ok {
			solved.addRivals(&d.Problems[n], o, func(root *observation) bool { m, ok := problemOf[root]; return ok && m == n })
		}
	}
	d.Problems = slices.DeleteFunc(d.Problems, func(p Problem) bool {
		if !p.Status().Bad() { // it is over, or a sub-threshold cause whose symptoms found a better one
			d.Rest = append(d.Rest, p.Findings()...)
			if p.root.Ended() {
				d.Ended = append(d.Ended, p)
			}
		}
		return !p.Status().Bad()
	})
	return d
}

// Status is the worst status in the problem: a mild cause of an outage is critical.
func (p Problem) Status() checks.Status {
	worst := p.Root.Status
	consider := func(s checks.Status) {
		if s.Bad() && s.Severity() > worst.Severity() {
			worst = s
		}
	}
	for i := range p.Siblings {
		consider(p.Siblings[i].Status)
	}
	for i := range p.Symptoms {
		consider(p.Symptoms[i].Status)
	}
	return worst
}

// RejectedClients lists the components that get 401 because of a root that was seen
// elsewhere. The API server's log and metrics do not say whose credentials it rejects.
func (p Problem) RejectedClients() (clients []collectors.Target) {
	for _, s := range p.Symptoms {
		unauthorized := s.Observation.Kind == c.RequestsRejected && slices.Contains(s.Values(c.Code), "401")
		if unauthorized && !s.Observation.Logged && s.Check != p.Root.Check {
			clients = append(clients, s.Target)
		}
	}
	return clients
}

// Chain lists the findings from the root to the symptom with that index.
func (p Problem) Chain(symptom int) []Hop {
	var out []Hop
	for i := symptom + 1; i > 0; i = p.Symptoms[i-1].Of {
		out = append(out, Hop{p.Symptoms[i-1].Check, p.Symptoms[i-1].Target})
	}
	out = append(out, Hop{p.Root.Check, p.Root.Target})
	slices.Reverse(out)
	return out
}
