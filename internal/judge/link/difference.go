package link

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// These tests are about the differences of an API object.

func breaksItsObject(x *pair) bool { return x.drift.Difference == nil }

func isUnrivaled(x *pair) bool { return x.drift.Difference.IsUnrivaled }

func isCreatedOrDeleted(x *pair) bool { return x.drift.Setting == "" }

func isPointedTo(x *pair) bool { return x.failure.pointsTo(x.drift) }

// hasRivalAtFault reports whether the same finding has another difference of the object with evidence against it.
func hasRivalAtFault(x *pair) bool {
	for _, other := range drift.OfObjects(*x.drift.Finding).In(x.drift.Target) {
		if other.Difference != x.drift.Difference && x.failure.pointsTo(other) {
			return true
		}
	}
	return false
}

// objectHasOtherFault reports whether the failure points to anything in the object.
func objectHasOtherFault(x *pair) bool {
	blamesFields := func(f checks.Finding) bool { return len(fieldsBlamedBy(f, x.drift)) > 0 }
	differences := drift.OfObjects(x.failure.Findings...).In(x.drift.Target)
	return slices.ContainsFunc(x.failure.Findings, blamesFields) || slices.ContainsFunc(differences, x.failure.pointsTo)
}

// pointsTo reports whether a difference is a fault in itself, an error names it, or a finding shows its field to be wrong.
func (failure *Failure) pointsTo(d drift.Drift) bool {
	isInSetting := func(field string) bool { return strings.Contains(d.Setting+".", "."+field+".") }
	return d.Difference == nil || slices.ContainsFunc(failure.Findings, func(f checks.Finding) bool {
		// The finding of a changed setting mentions its own value.
		isError := f.Status.Bad() && f.Observation.Kind != condition.ConfigChanged
		if isError && setup.MentionsOf(f).Include(d.Suspect()) {
			return true
		}
		return slices.ContainsFunc(fieldsBlamedBy(f, d), isInSetting) && isOfSameWebhook(f, d.Setting)
	})
}

// fieldsAtFault lists the fields of a webhook or an APIService whose change can bring a condition about.
var fieldsAtFault = map[condition.Kind][]string{
	condition.WebhookBackendMissing: {"service"},
	condition.WebhookCertInvalid:    {"caBundle", "service", "url"},
	condition.WebhookDeadlock:       {"rules", "namespaceSelector", "objectSelector"},
	condition.APIServiceDown:        {"service", "caBundle", "insecureSkipTLSVerify"},
}

// fieldsBlamedBy returns the fields of a drift's object that can cause what a finding reports about it.
func fieldsBlamedBy(f checks.Finding, d drift.Drift) []string {
	if !f.Status.Bad() || !d.IsOf(f.Subject) {
		return nil
	}
	return fieldsAtFault[f.Observation.Kind]
}

// isOfSameWebhook reports whether a setting belongs to one of a finding's webhooks, if that has any.
func isOfSameWebhook(f checks.Finding, setting string) bool {
	webhooks := f.Values(condition.Webhook)
	hasSetting := func(name string) bool { return strings.Contains(setting, "[name="+name+"]") }
	return len(webhooks) == 0 || slices.ContainsFunc(webhooks, hasSetting)
}
