package situation

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
)

// guarded gives a step the edit of ktriage fix that does what its shell command does, if that edit can work here.
func (x Situation) guarded(s advice.Step, r checks.Remedy) advice.Step {
	// Logs, saved output and support bundles name no API server. They do not show whether ktriage can run on a node.
	if access, gap := cluster.HowReached.One(x.Snapshot); gap == nil && access.Server == "" {
		return s
	}
	guarded := s.Guarded(x.At, r)
	isRenewal := guarded.Equivalent != nil && guarded.Equivalent.Kind == edit.Credentials
	if isRenewal && x.Finding.Observation.Kind == condition.CertUntrusted { // it refuses a certificate of another CA
		return s
	}
	return guarded
}
