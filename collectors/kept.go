package collectors

import (
	"slices"
	"time"
)

// Kept has the facts of one command's earlier collections, each with its age. The zero value has none.
//
// A fact is used again only if it was read once, and has no gap. So rates are always collected anew.
type Kept struct{ facts map[string]keptFact }

type keptFact struct {
	at     time.Time
	keys   []string // of its requests
	answer any      // nil if it cannot be used again
}

// Add keeps the facts that a collection has asked for. A fact with a request that isLasting rejects is not used again.
func (k *Kept) Add(c *Collection, isLasting func(Request) bool) {
	if k.facts == nil {
		k.facts = map[string]keptFact{}
	}
	for _, p := range c.settled {
		fact, canKeep := keptFact{at: c.Snapshot.At}, true
		for _, t := range p.job.tasks() {
			for i, r := range t.requests {
				fact.keys = append(fact.keys, r.Key())
				canKeep = canKeep && r.Sample == Once && isLasting(r) && (t.answers[i].Gap == nil || t.answers[i].Gap.Reason == Absent)
			}
		}
		if canKeep && len(fact.keys) > 0 {
			fact.answer = c.Snapshot.answers[p.fact.Name()]
		}
		k.facts[p.fact.Name()] = fact
	}
}

// Since returns the kept facts that need not be collected again, for [Options.Known]. They are those that were collected
// after a time, and have no request in common with a fact that is collected now. The fresh facts are always collected.
func (k *Kept) Since(t time.Time, wanted, fresh []Any) *Snapshot {
	isUsable := func(f Any) bool { return k.facts[f.Name()].answer != nil && k.facts[f.Name()].at.After(t) }
	missing := slices.DeleteFunc(WithNeeds(wanted), func(f Any) bool { return !f.Asks() || isUsable(f) })
	asked := map[string]bool{}
	for _, f := range slices.Concat(WithNeeds(fresh), missing) {
		for _, key := range k.facts[f.Name()].keys {
			asked[key] = true
		}
	}
	known := &Snapshot{answers: map[string]any{}}
	for _, f := range WithNeeds(wanted) {
		if kept := k.facts[f.Name()]; isUsable(f) && !slices.ContainsFunc(kept.keys, func(key string) bool { return asked[key] }) {
			known.answers[f.Name()] = kept.answer
		}
	}
	return known
}

// WithNeeds returns some facts and all that they need, each once.
func WithNeeds(facts []Any) (all []Any) {
	seen := map[string]bool{}
	var visit func([]Any)
	visit = func(facts []Any) {
		for _, f := range facts {
			if !seen[f.Name()] {
				seen[f.Name()] = true
				all = append(all, f)
				visit(f.Requires())
			}
		}
	}
	visit(facts)
	return all
}
