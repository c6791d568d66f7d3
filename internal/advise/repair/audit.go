package repair

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/budget"
)

const auditMode = "audit-webhook-mode"

// waitsForAudit reports whether a finding is about requests that wait for a blocking audit webhook, or that it fails.
func waitsForAudit(f checks.Finding) bool {
	return f.Has(budget.AtBackend) && slices.Contains(f.Values(condition.FlagName), auditMode)
}

// batchAudit takes the audit webhook out of the path of requests. Unlike the removal of its flags, that keeps auditing on.
func (p faultyPod) batchAudit() checks.Remedy {
	r := p.edit("set --"+auditMode+"=batch, so that requests no longer wait for the audit webhook; repair the webhook afterwards", setFlag(auditMode, "batch"))
	r.Unless, r.Cost.GivesUp = "every audit event must be delivered", "the audit events that do not fit into the buffer while the webhook is slow or down"
	return r
}
