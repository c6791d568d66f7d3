package diagnose

import (
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/trait"
)

// Confidence says how sure it is that a problem's root is its cause.
type Confidence string

// The confidences.
const (
	Confirmed   Confidence = "confirmed" // a specific cause was observed
	Likely      Confidence = "likely"    // the fault is located, but it is inferred or its reason is unknown
	SymptomOnly Confidence = "symptom"   // nothing that was observed explains it
)

// Label returns the confidence as reports print it, or "" for an unknown value.
func (x Confidence) Label() string {
	return map[Confidence]string{Confirmed: "confirmed cause", Likely: "likely cause", SymptomOnly: "symptom only"}[x]
}

// ConfidenceOf returns the confidence in a root that shows the condition directly.
func ConfidenceOf(k c.Kind) Confidence { return confidence(trait.ClassOf(k)) }

func confidence(x trait.Class) Confidence {
	return [...]Confidence{trait.Symptom: SymptomOnly, trait.Located: Likely, trait.Specific: Confirmed}[x]
}

// assess sets the condition, confidence and candidates of each problem.
func (t *topology) assess(problems []Problem) {
	tried := map[hypothesis][]edge{}
	for i := range problems {
		p := &problems[i]
		o := p.root
		p.Condition = o.cause()
		p.Confidence = confidence(o.class())
		now := origin(o)
		now.kind = p.Condition
		if p.Confidence == Confirmed && (o.subThreshold || o.Has(c.Inferred) || o.Logged && t.contradicted(&now)) {
			p.Confidence = Likely
		}
		if p.Confidence == SymptomOnly && t.cutOff(o) {
			p.Confidence = Likely
		}
		if p.Confidence != Confirmed {
			p.Recurring = t.recurring(*p)
		}
		// A message that names its cause has better next steps than the model.
		if p.Confidence != Confirmed && o.Kind != c.FatalError && o.number(c.Rank) < c.CauseRank {
			p.Candidates = t.candidates(o, tried)
		}
	}
}

// contradicted reports whether the present state of the very entity that a
// message is about rules out its condition.
func (t *topology) contradicted(p *prediction) bool {
	for _, o := range t.byKind[p.kind] {
		if o.State == c.Absent && topic(o.Finding) == topic(p.source.Finding) && t.covers(p, o) {
			return !p.has(c.Fatal)
		}
	}
	return false
}

// cutOff reports whether a client fails to reach a known address although every
// API server is up. That locates the fault in its configuration or its network.
func (t *topology) cutOff(o *observation) bool {
	down := prediction{source: o, kind: c.ProcessDown, scope: scope{programs: []c.Program{c.APIServer}}, steps: 1}
	return o.Kind == c.APIUnreachable && len(o.Values(c.Address)) > 0 && t.absent(&down)
}
