package functions

import (
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

// A Write is a kind of request that passes through admission.
type Write struct {
	Operation       admissionv1.OperationType
	Group, Resource string // as in "pods/status"
}

// A Policy is a ValidatingAdmissionPolicy with a binding that denies.
type Policy struct {
	Name string
	Age  time.Duration
	// New is set if it is recent and unedited, so that its past denials are those of its present rules.
	New bool
	// Total is set if it denies whatever its rules match, for every user and namespace.
	Total bool
	// Broad is set if each binding applies, with the same parameters, to all namespaces and objects that no label exempts.
	Broad bool
	// Bindings are the names of the bindings that deny.
	Bindings []string

	rules []admissionv1.NamedRuleWithOperations
}

// policyIsNew is for how long a policy's age dates its denials well enough (heuristic).
const policyIsNew = time.Hour

// Policies are those whose effect is known without a denial in the window, which a client in back-off or an idle cluster does not make.
var Policies = policies("functions.policies", "the enforced validating admission policies that were created in the last hour, or that deny without a condition",
	func(p Policy) bool { return p.New || p.Total })

// Enforced are all the policies with a binding that denies.
var Enforced = policies("functions.enforced-policies", "the validating admission policies with a binding that denies",
	func(p Policy) bool { return len(p.Bindings) > 0 })

func policies(id, doc string, keep func(Policy) bool) *collectors.Fact[[]Policy] {
	return &collectors.Fact[[]Policy]{
		ID: id, Doc: doc, Targets: whole,
		Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
			return append(webhooks.Policies.Ask(s, t), collectors.ListOf("/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings"))
		},
		Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]Policy] { return foldPolicies(keep) },
	}
}

func foldPolicies(keep func(Policy) bool) collectors.Folder[[]Policy] {
	var policies []Policy
	created := map[string]time.Time{}
	bound := map[string]Policy{} // what holds for some binding of a policy
	return collectors.Folder[[]Policy]{
		Add: func(_ int, o objects.Object) {
			switch o := o.(type) {
			case *admissionv1.ValidatingAdmissionPolicyBinding:
				if name, m := strings.Clone(o.Spec.PolicyName), o.Spec.MatchResources; slices.Contains(o.Spec.ValidationActions, admissionv1.Deny) {
					b := bound[name]
					b.Bindings = append(b.Bindings, strings.Clone(o.Name))
					b.New = b.New || o.Generation <= 1
					b.Total = b.Total || m == nil || (len(m.ResourceRules) == 0 && selectsAll(m))
					isBroad := m == nil || (len(m.ResourceRules) == 0 && onlyExempts(m))
					sharesParameters := o.Spec.ParamRef == nil || o.Spec.ParamRef.Namespace != ""
					b.Broad = (b.Broad || len(b.Bindings) == 1) && isBroad && sharesParameters
					bound[name] = b
				}
			case *objects.ValidatingAdmissionPolicy:
				if m := o.Spec.MatchConstraints; m != nil {
					policies = append(policies, Policy{
						Name: o.Name, New: o.Generation <= 1, Total: o.Spec.AlwaysFails() && selectsAll(m), Broad: onlyExempts(m), rules: m.ResourceRules,
					})
					created[o.Name] = o.CreationTimestamp.Time
				}
			}
		},
		Done: func(rs []collectors.Answered) (out []Policy, _ error) {
			for _, p := range policies {
				b := bound[p.Name]
				p.Age, p.Bindings = rs[0].Date.Sub(created[p.Name]), b.Bindings
				p.New, p.Total, p.Broad = p.New && b.New && p.Age < policyIsNew, p.Total && b.Total, p.Broad && b.Broad
				if keep(p) {
					out = append(out, p)
				}
			}
			return out, nil
		},
	}
}

// onlyExempts reports whether the selectors match every namespace and object that has no special label.
func onlyExempts(m *admissionv1.MatchResources) bool {
	needsLabel := func(s *metav1.LabelSelector) bool {
		return s != nil && (len(s.MatchLabels) > 0 || slices.ContainsFunc(s.MatchExpressions, func(r metav1.LabelSelectorRequirement) bool {
			return r.Operator == metav1.LabelSelectorOpIn || r.Operator == metav1.LabelSelectorOpExists
		}))
	}
	return !needsLabel(m.NamespaceSelector) && !needsLabel(m.ObjectSelector) && len(m.ExcludeResourceRules) == 0
}

// selectsAll reports whether nothing that a rule matches is exempt.
func selectsAll(m *admissionv1.MatchResources) bool {
	empty := func(s *metav1.LabelSelector) bool { return s == nil || len(s.MatchLabels)+len(s.MatchExpressions) == 0 }
	return empty(m.NamespaceSelector) && empty(m.ObjectSelector) && len(m.ExcludeResourceRules) == 0
}

// Matches reports whether a rule of the policy covers all such writes.
// Source: k8s.io/apiserver, pkg/admission/plugin/webhook/predicates/rules/rules.go.
func (p Policy) Matches(w Write) bool {
	name, sub, _ := strings.Cut(w.Resource, "/")
	resource := func(rule string) bool {
		n, s, _ := strings.Cut(rule, "/")
		return (n == "*" || n == name) && (s == "*" || s == sub)
	}
	scope := admissionv1.NamespacedScope
	if name == "nodes" || name == "namespaces" {
		scope = admissionv1.ClusterScope
	}
	return slices.ContainsFunc(p.rules, func(r admissionv1.NamedRuleWithOperations) bool {
		return len(r.ResourceNames) == 0 && (r.Scope == nil || *r.Scope == admissionv1.AllScopes || *r.Scope == scope) &&
			covers(r.Operations, w.Operation) && covers(r.APIGroups, w.Group) && covers(r.APIVersions, "v1") && slices.ContainsFunc(r.Resources, resource)
	})
}

func covers[S ~string](rule []S, value S) bool {
	return slices.Contains(rule, "*") || slices.Contains(rule, value)
}
