package diagnose

import (
	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Locate returns the programs and the node that a finding is about, as far as it says.
func Locate(f checks.Finding) (programs []c.Program, node string) {
	s := locate(&f)
	return s.programs, s.node
}

// SameEntity reports whether a measurement is about the entity of a message, and about nothing else that either names.
func SameEntity(message, measurement *checks.Finding) bool {
	a := &observation{Finding: message, Observation: message.Observation, scope: locate(message)}
	b := &observation{Finding: measurement, Observation: measurement.Observation, scope: locate(measurement)}
	p := origin(a)
	if trait.Has(a.Kind, trait.Refutable) {
		return true
	}
	known := len(a.programs) > 0 || !message.Has(c.Fatal) && !message.Has(c.Previous)
	return known && a.includes(b.programs...) && compatible(a.node, b.node) && agrees(&p, b, names...)
}
