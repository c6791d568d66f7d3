package judge

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/judge/owner"
)

// askOwners looks for the reason of each problem in the log and the workload of what is responsible for it.
func (Judge) askOwners(r Result) Result {
	if seen, gap := logs.Seen.One(r.Snapshot); gap == nil {
		r.Findings = owner.Explain(r.Findings, r.Diagnosis.Problems, seen.Logs)
		r.Findings = owner.QuoteRepeated(r.Findings, r.Diagnosis.Problems, seen.Logs)
	}
	if r.Logs != nil {
		read, _ := logs.Seen.One(r.Logs.Snapshot)
		r.Findings = owner.QuoteRepeated(r.Findings, r.Diagnosis.Problems, read.Logs)
	}
	if r.Operators != nil {
		r.Findings = owner.Follow(r.Snapshot, r.Findings, r.Diagnosis.Problems, *r.Operators)
		r.Findings = owner.ExplainQueue(r.Findings, r.Operators.Queued)
	}
	return r
}

// OperatorLeads returns the controllers that run as pods and could explain a problem of a diagnosed result.
func (j Judge) OperatorLeads(r Result) []operator.Lead {
	mayBeBottleneck := func(f checks.Finding) bool { return f.Observation.Kind == c.WebhookSlow && f.Status == checks.Info }
	if slices.ContainsFunc(r.Findings, mayBeBottleneck) {
		r = j.Diagnose(j.locateDelay(r))
	}
	return owner.Leads(r.Snapshot, r.Findings, r.Diagnosis.Problems)
}
