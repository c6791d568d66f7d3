package situation

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// withoutUnprovenReverts drops the reverts of an API object that no evidence ties to a failure, because they may take back a
// deliberate change. If that leaves none, a remedy that names the differences takes their place.
func (x Situation) withoutUnprovenReverts(remedies []checks.Remedy) []checks.Remedy {
	isUnproven := func(r checks.Remedy) bool {
		o := objectRevertOf(r)
		return o != nil && !x.isProven(o, remedies)
	}
	first := slices.IndexFunc(remedies, isUnproven)
	if first < 0 {
		return remedies
	}
	kept := slices.DeleteFunc(slices.Clone(remedies), isUnproven)
	if slices.ContainsFunc(kept, func(r checks.Remedy) bool { return objectRevertOf(r) != nil }) {
		return kept
	}
	return slices.Insert(kept, first, x.examineDifferences(objectRevertOf(remedies[first])))
}

// objectRevertOf returns a remedy's edit if that takes back the change of an API object, and otherwise nil.
func objectRevertOf(r checks.Remedy) *edit.Object {
	if o, isObject := r.Action.(*edit.Object); isObject && o.Revert != nil {
		return o
	}
	return nil
}

// revertsOf returns the reverts of an object among some remedies.
func revertsOf(object *edit.Object, remedies []checks.Remedy) (reverts []*edit.Object) {
	for _, r := range remedies {
		if o := objectRevertOf(r); o != nil && o.Resource == object.Resource && o.Namespace == object.Namespace && o.Name == object.Name {
			reverts = append(reverts, o)
		}
	}
	return reverts
}

// isProven reports whether a revert is that of a fault, of the one difference that a failure points to, or of the only
// difference if the failure points to nothing else in the object. siblings are the remedies of its finding.
func (x Situation) isProven(o *edit.Object, siblings []checks.Remedy) bool {
	own := o.Revert.Candidate
	if own == nil {
		return true
	}
	isAtFault := func(other *edit.Object) bool { return other.Revert.Candidate == nil || x.pointsTo(other) }
	if x.pointsTo(o) {
		isRival := func(other *edit.Object) bool { return other.Revert.Candidate != own && isAtFault(other) }
		return !slices.ContainsFunc(revertsOf(o, siblings), isRival)
	}
	isExplained := slices.ContainsFunc(x.Findings, func(f checks.Finding) bool {
		return len(fieldsBlamedBy(f, o)) > 0 || slices.ContainsFunc(revertsOf(o, f.Remedies), isAtFault)
	})
	isWholeObject := own.Setting == "" // it was created or deleted
	return own.IsUnrivaled && (isWholeObject || !isExplained)
}

// pointsTo reports whether an error names the candidate of a revert, or a failure shows that its field is wrong.
func (x Situation) pointsTo(o *edit.Object) bool {
	candidate := o.Revert.Candidate
	isInSetting := func(field string) bool { return strings.Contains(candidate.Setting+".", "."+field+".") }
	return slices.ContainsFunc(x.Findings, func(f checks.Finding) bool {
		// The finding of a changed setting has its own value.
		isError := f.Status.Bad() && f.Observation.Kind != condition.ConfigChanged
		isNamed := isError && setup.MentionsOf(f).Include(setup.Suspect{Words: candidate.Words})
		return isNamed || (slices.ContainsFunc(fieldsBlamedBy(f, o), isInSetting) && isOfSameWebhook(f, candidate.Setting))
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
	if !f.Status.Bad() || !isEditOf(o, f.Subject) {
		return nil
	}
	return fieldsAtFault[f.Observation.Kind]
}

func isEditOf(o *edit.Object, object condition.Ref) bool {
	return strings.EqualFold(o.Resource, string(object.Kind)) && o.Namespace == object.Namespace && o.Name == object.Name
}

// isOfSameWebhook reports whether a setting belongs to one of a finding's webhooks, if that has any.
func isOfSameWebhook(f checks.Finding, setting string) bool {
	webhooks := f.Values(condition.Webhook)
	return len(webhooks) == 0 || slices.ContainsFunc(webhooks, func(name string) bool { return strings.Contains(setting, "[name="+name+"]") })
}

// mostNamed is how many differences a step names.
const mostNamed = 6

// examineDifferences returns the remedy for an object in which nothing says which difference is the mistake.
func (x Situation) examineDifferences(o *edit.Object) checks.Remedy {
	var names []string
	for _, f := range slices.Concat([]checks.Finding{x.Finding}, x.Findings) {
		for _, revert := range revertsOf(o, f.Remedies) {
			if c := revert.Revert.Candidate; c != nil && f.Check == x.Finding.Check && !slices.Contains(names, c.Summary) {
				names = append(names, c.Summary)
			}
		}
	}
	r := checks.Remedy{
		Title: "examine the changes to " + checks.List(names, mostNamed) + ", and take back only what is a mistake; " +
			"nothing ties the failure to one of them, and ktriage fix revert lists each",
		Command: "kubectl edit " + o.Resource + " " + command.Quote(o.Name), Risk: checks.Disruptive,
	}
	if o.Namespace != "" {
		r.Command += " -n " + command.Quote(o.Namespace)
	}
	return r
}
