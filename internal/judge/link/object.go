package link

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// An API object can differ in several fields, each with its own revert.
// This file says which of those the evidence supports.

// ObjectRevertOf returns a remedy's edit if that takes back the change of an API object, and otherwise nil.
func ObjectRevertOf(r checks.Remedy) *edit.Object {
	if o, isObject := r.Action.(*edit.Object); isObject && o.Revert != nil {
		return o
	}
	return nil
}

// RevertsOfSameObject returns the reverts among some remedies that edit the same object as o.
func RevertsOfSameObject(o *edit.Object, remedies []checks.Remedy) []*edit.Object {
	var reverts []*edit.Object
	for _, r := range remedies {
		other := ObjectRevertOf(r)
		if other == nil {
			continue
		}
		if other.Resource == o.Resource && other.Namespace == o.Namespace && other.Name == o.Name {
			reverts = append(reverts, other)
		}
	}
	return reverts
}

// IsEditOf reports whether an edit changes an object.
func IsEditOf(o *edit.Object, object condition.Ref) bool {
	isOfKind := strings.EqualFold(o.Resource, string(object.Kind))
	return isOfKind && o.Namespace == object.Namespace && o.Name == object.Name
}

// IsProvenRevert reports whether the findings of a run tie the revert of an object to a failure.
// That is so for the revert of a fault, and of the one difference that a failure points to.
// It is also so for the only difference, if the failure points to nothing else in the object.
// alternatives are the remedies of the finding that offers the revert.
func IsProvenRevert(o *edit.Object, alternatives []checks.Remedy, findings []checks.Finding) bool {
	own := o.Revert.Candidate
	if own == nil {
		return true
	}
	isAtFault := func(other *edit.Object) bool {
		return other.Revert.Candidate == nil || anyPointsTo(findings, other)
	}
	if anyPointsTo(findings, o) {
		isRival := func(other *edit.Object) bool { return other.Revert.Candidate != own && isAtFault(other) }
		return !slices.ContainsFunc(RevertsOfSameObject(o, alternatives), isRival)
	}
	isExplained := slices.ContainsFunc(findings, func(f checks.Finding) bool {
		return len(fieldsBlamedBy(f, o)) > 0 || slices.ContainsFunc(RevertsOfSameObject(o, f.Remedies), isAtFault)
	})
	isWholeObject := own.Setting == "" // it was created or deleted
	return own.IsUnrivaled && (isWholeObject || !isExplained)
}

// anyPointsTo reports whether an error names the field that a revert restores, or a failure shows that
// field to be wrong.
func anyPointsTo(findings []checks.Finding, o *edit.Object) bool {
	candidate := o.Revert.Candidate
	isInSetting := func(field string) bool { return strings.Contains(candidate.Setting+".", "."+field+".") }
	return slices.ContainsFunc(findings, func(f checks.Finding) bool {
		// The finding of a changed setting mentions its own value.
		isError := f.Status.Bad() && f.Observation.Kind != condition.ConfigChanged
		if isError && setup.MentionsOf(f).Include(setup.Suspect{Words: candidate.Words}) {
			return true
		}
		return slices.ContainsFunc(fieldsBlamedBy(f, o), isInSetting) && isOfSameWebhook(f, candidate.Setting)
	})
}

// fieldsAtFault lists the fields of a webhook or an APIService whose change can bring a condition about.
var fieldsAtFault = map[condition.Kind][]string{
	condition.WebhookBackendMissing: {"service"},
	condition.WebhookCertInvalid:    {"caBundle", "service", "url"},
	condition.WebhookDeadlock:       {"rules", "namespaceSelector", "objectSelector"},
	condition.APIServiceDown:        {"service", "caBundle", "insecureSkipTLSVerify"},
}

// fieldsBlamedBy returns the fields of an object that can cause what a finding reports about it.
func fieldsBlamedBy(f checks.Finding, o *edit.Object) []string {
	if !f.Status.Bad() || !IsEditOf(o, f.Subject) {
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
