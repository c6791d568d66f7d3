package checks

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/subject"
)

// Observes sets the condition of this finding, in place of its check's.
func (v *Verdict) Observes(k condition.Kind) *Verdict {
	v.Observation.Kind = k
	return v
}

// On names the process that the condition holds for, where the target does not.
// Either argument may be empty.
func (v *Verdict) On(p condition.Program, node string) *Verdict {
	v.Observation.Entity.Program, v.Observation.Entity.Node = p, node
	return v
}

// Blames records the cause that the evidence itself names. Only that condition,
// or what leads to it, can then explain the finding.
func (v *Verdict) Blames(k condition.Kind) *Verdict {
	v.Observation.Blames = k
	return v
}

// During records when the condition held. Either time may be zero.
func (v *Verdict) During(from, to time.Time) *Verdict {
	v.Observation.During = condition.Interval{From: from, To: to}
	return v
}

// With adds values to an attribute. Empty and repeated values are dropped.
func (v *Verdict) With(k condition.Key, values ...string) *Verdict {
	for _, x := range values {
		if m := k.Mark(x); x != "" && !slices.Contains(v.Marks, m) {
			v.Mark(m)
		}
	}
	return v
}

// Flag sets a flag.
func (v *Verdict) Flag(f condition.Flag) *Verdict { return v.Mark(string(f)) }

// Measure records a magnitude.
func (v *Verdict) Measure(q condition.Quantity, x float64) *Verdict { return v.Number(string(q), x) }

// Remedy adds remedies for this finding, ahead of those of its check.
func (v *Verdict) Remedy(rs ...Remedy) *Verdict {
	v.Remedies = append(v.Remedies, rs...)
	return v
}

// OnlyRemedy adds remedies for this finding and drops those of its check.
func (v *Verdict) OnlyRemedy(rs ...Remedy) *Verdict {
	v.OwnRemediesOnly = true
	return v.Remedy(rs...)
}

// Values returns the values of an attribute.
func (f Finding) Values(k condition.Key) []string {
	var out []string
	for _, m := range f.Marks {
		if key, x, ok := strings.Cut(m, "="); ok && key == string(k) && x != "" {
			out = append(out, x)
		}
	}
	return out
}

// Has reports whether a flag is set.
func (f Finding) Has(flag condition.Flag) bool { return f.Marked(string(flag)) }

// Measured returns a magnitude, and whether the finding has it.
func (f Finding) Measured(q condition.Quantity) (float64, bool) {
	x, ok := f.Numbers[string(q)]
	return x, ok
}

// RemediesFor returns the remedies for one of the check's findings.
func (c *Check) RemediesFor(f Finding) []Remedy {
	if f.OwnRemediesOnly {
		return f.Remedies
	}
	return slices.Concat(f.Remedies, c.Remedies)
}

// Complete fills in a finding's observation from its status and from what the
// check declares, and a missing subject from its target. [Run] does so for every finding.
func (c *Check) Complete(f Finding) Finding {
	f.Description = f.Described()
	f.Subject = cmp.Or(f.Subject, subject.Of(f.Target, f.Observation.Entity))
	f.Summary = f.Sentence()
	o := &f.Observation
	o.Kind = cmp.Or(o.Kind, c.Observes)
	o.Logged = o.Logged || c.Logged
	switch {
	case f.Status.Bad():
		o.State = condition.Present
	case f.Status == OK && !f.Thin && !o.Logged:
		o.State = condition.Absent
	default:
		o.State = condition.Unobserved
	}
	return f
}
