package trace

import (
	"fmt"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/origin"
)

const maxMutators = 3

// mutated names the mutating webhooks and policies that could have set a value that is
// not in the template. Only the audit log records which one did.
func (p *admitted) mutated(what string) []origin.Origin {
	if p.written == nil {
		return nil
	}
	found, missed := p.mutators()
	note := "no mutating webhook or policy matches the pod now"
	switch {
	case len(missed) > 0:
		note = strings.Join(missed, ", ")
	case len(found) == 1:
		note = "no other mutating webhook or policy matches"
	case len(found) > 1:
		note = fmt.Sprintf("%d mutating webhooks or policies match", len(found))
	}
	if len(found) == 0 {
		effect := fmt.Sprintf("%s on %s does not come from the pod's template; %s", what, p.id(), note)
		return []origin.Origin{{Effect: effect, Injected: true}}
	}
	found = newestFirst(found)[:min(len(found), maxMutators)]
	for i, o := range found {
		found[i] = p.setBy(o, what, false)
		found[i].Effect = strings.TrimSpace(o.Effect + " " + found[i].Effect + " (the pod's template does not set this, and " + note + ")")
	}
	return found
}

func unread(k kind, gap *collectors.Gap) string {
	if gap.Kind == collectors.NotCaptured {
		return "the input has no " + k.name
	}
	return fmt.Sprintf("cannot list %s (%s)", k.name, gap.Reason)
}

// mutators matches rules and selectors against the pod's creation. CEL conditions are assumed to match.
func (p *admitted) mutators() (found []origin.Origin, missed []string) {
	list := func(k kind) []objects.Object {
		l := p.t.list(k, "", "")
		if l.gap != nil && l.gap.Reason != collectors.Absent { // an older API server has no such kind
			missed = append(missed, unread(k, l.gap))
		}
		return slices.DeleteFunc(slices.Clone(l.items), p.predates)
	}
	for _, o := range list(mutatingWebhooks) {
		for _, h := range webhooks.Of(o) {
			if h.Takes("", "pods", admissionv1.Create) && p.selectedBy(h.Namespaces, h.Objects) {
				found = append(found, webhook(mutatingWebhooks, o, h.Name, ""))
				break
			}
		}
	}
	found = append(found, p.mutatingPolicies(admissionv1.Create, list)...)
	return found, missed
}

// mutatingPolicies returns those of the listed policies that are bound to an operation on the pod.
func (p *admitted) mutatingPolicies(op admissionv1.OperationType, list func(kind) []objects.Object) (found []origin.Origin) {
	policies := list(mutatingPolicy)
	if len(policies) == 0 {
		return nil
	}
	bindings := list(mutatingBinding)
	for _, policy := range policies {
		i := slices.IndexFunc(bindings, func(o objects.Object) bool {
			b := o.(*admissionv1.MutatingAdmissionPolicyBinding)
			return b.Spec.PolicyName == policy.GetName() && p.matches(b.Spec.MatchResources, op)
		})
		if i >= 0 && p.matches(policy.(*admissionv1.MutatingAdmissionPolicy).Spec.MatchConstraints, op) {
			found = append(found, newestFirst([]origin.Origin{
				mutatingPolicy.origin(policy, "spec", ""),
				mutatingBinding.origin(bindings[i], "spec", "of policy "+policy.GetName()),
			})[0])
		}
	}
	return found
}

func (p *admitted) selectedBy(namespaces, pods labels.Selector) bool {
	ns := p.t.get(namespaceKind, "", p.Namespace)
	return pods.Matches(labels.Set(p.Labels)) && (ns == nil || namespaces.Matches(labels.Set(ns.GetLabels())))
}

func (p *admitted) matches(m *admissionv1.MatchResources, op admissionv1.OperationType) bool {
	if m == nil {
		return true
	}
	takes := func(r admissionv1.NamedRuleWithOperations) bool {
		h := webhooks.Hook{Rules: []admissionv1.RuleWithOperations{r.RuleWithOperations}}
		return h.Takes("", "pods", op) &&
			(len(r.ResourceNames) == 0 || slices.Contains(r.ResourceNames, p.Name))
	}
	return (len(m.ResourceRules) == 0 || slices.ContainsFunc(m.ResourceRules, takes)) &&
		!slices.ContainsFunc(m.ExcludeResourceRules, takes) &&
		p.selectedBy(orEverything(m.NamespaceSelector), orEverything(m.ObjectSelector))
}

func orEverything(s *metav1.LabelSelector) labels.Selector {
	if out, err := metav1.LabelSelectorAsSelector(s); s != nil && err == nil {
		return out
	}
	return labels.Everything()
}
