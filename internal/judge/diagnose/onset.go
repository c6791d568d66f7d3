package diagnose

import (
	"slices"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// chronicFor is how long a [c.Chronic] condition has held at least.
const chronicFor = 15 * time.Minute

// age is for how long the latest episode of an observation is known to have held, or 0.
func (t *topology) age(o *observation) time.Duration {
	age := time.Duration(o.number(c.Age) * float64(time.Second))
	if from := o.During.From; !from.IsZero() && !o.During.Approximate {
		age = max(age, t.latest.Sub(from))
	}
	return age
}

// predates reports whether a symptom is clearly older than a cause whose start is known.
func (t *topology) predates(symptom, cause *observation) bool {
	_, aged := cause.Measured(c.Age)
	switch first := cause.Observation.Course.First; {
	case aged && cause.Has(c.InGrace):
		return t.age(symptom).Seconds() > cause.number(c.Age)+reaction.Seconds()
	case cause.Has(c.Onset) && !first.IsZero():
		return t.age(symptom) > t.latest.Sub(first)+aftermath && !symptom.Has(timeline.Floating)
	}
	return aged && t.age(symptom) > t.age(cause)+aftermath
}

// began is the age of an observation or, for a measurement of the window, that of the messages about the same condition.
func (t *topology) began(o *observation) time.Duration {
	age, at := t.age(o), origin(o)
	if age > 0 || trait.Has(o.Kind, trait.Heterogeneous) {
		return age
	}
	for _, m := range t.present(o.Kind) {
		if m.Logged && t.covers(&at, m) && agrees(&at, m, names...) {
			age = max(age, t.age(m))
		}
	}
	return age
}

// preferNew sets the chronic causes of a symptom aside if another, which is more than a symptom itself, began with it.
func (t *topology) preferNew(causes []edge) (kept, chronic []edge) {
	if len(causes) < 2 {
		return causes, nil
	}
	age := t.began(causes[0].effect)
	if age == 0 || !slices.ContainsFunc(causes, func(e edge) bool {
		other := t.began(e.cause)
		return e.steps > 0 && e.cause.class() > trait.Symptom && !e.cause.Has(c.Chronic) && other > 0 && (other-age).Abs() <= reaction
	}) {
		return causes, nil
	}
	for _, e := range causes {
		if e.steps > 0 && (t.began(e.cause) > age+aftermath || (e.cause.Has(c.Chronic) && chronicFor > age+aftermath)) {
			e.misfit = OtherTime
			chronic = append(chronic, e)
		} else {
			kept = append(kept, e)
		}
	}
	return kept, chronic
}

// markPreexisting compares the start of each problem with the latest change that is a problem's cause.
func (t *topology) markPreexisting(problems []Problem) {
	var changed time.Time
	for _, p := range problems {
		if s, ok := setup.SuspectOf(p.Root); ok && s.Edit != setup.Touched && s.At.After(changed) {
			changed = s.At
		}
	}
	ago := t.latest.Sub(changed)
	if changed.IsZero() || !drift.Recently.Includes(changed, t.latest) {
		return
	}
	for i, p := range problems {
		age := t.began(p.root)
		if first := p.Course().First; !first.IsZero() {
			age = max(age, t.latest.Sub(first))
		}
		if p.root.Has(c.Chronic) {
			age = max(age, chronicFor)
		}
		problems[i].Preexisting = p.root.Kind != c.ConfigChanged && age > max(ago, 0)+aftermath
	}
}
