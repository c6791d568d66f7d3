package functions

import (
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

// A Policy is a ValidatingAdmissionPolicy that has not been edited, so its past denials are those of its present rules.
type Policy struct {
	Name      string
	Age       time.Duration
	Resources []string // that it matches: "pods/status", "*"
}

// policyIsNew is for how long a policy's age dates its denials well enough (heuristic).
const policyIsNew = time.Hour

// NewPolicies dates the denials in counters that a client in back-off does not move within the window.
var NewPolicies = &collectors.Fact[[]Policy]{
	ID:      "functions.new-policies",
	Doc:     "the validating admission policies that were created in the last hour and deny requests",
	Targets: whole,
	Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return append(webhooks.Policies.Ask(s, t), list("/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings"))
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]Policy] {
		var policies []Policy
		created, enforced := map[string]time.Time{}, map[string]bool{}
		return collectors.Folder[[]Policy]{
			Add: func(_ int, o objects.Object) {
				switch o := o.(type) {
				case *admissionv1.ValidatingAdmissionPolicyBinding:
					if o.Generation <= 1 && slices.Contains(o.Spec.ValidationActions, admissionv1.Deny) {
						enforced[strings.Clone(o.Spec.PolicyName)] = true
					}
				case *objects.ValidatingAdmissionPolicy:
					if o.Generation > 1 || o.MatchConstraints == nil {
						return
					}
					p := Policy{Name: o.Name}
					for _, r := range o.MatchConstraints.ResourceRules {
						p.Resources = append(p.Resources, r.Resources...)
					}
					policies, created[p.Name] = append(policies, p), o.CreationTimestamp.Time
				}
			},
			Done: func(rs []collectors.Answered) (out []Policy, _ error) {
				for _, p := range policies {
					if p.Age = rs[0].Date.Sub(created[p.Name]); enforced[p.Name] && p.Age < policyIsNew {
						out = append(out, p)
					}
				}
				return out, nil
			},
		}
	},
}

// Matches reports whether the policy's rules name a resource, such as "pods/status".
func (p Policy) Matches(resource string) bool {
	name, sub, _ := strings.Cut(resource, "/")
	return slices.ContainsFunc(p.Resources, func(rule string) bool {
		n, s, _ := strings.Cut(rule, "/")
		return (n == "*" || n == name) && (s == "*" || s == sub)
	})
}
