package defaults

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/component-helpers/auth/rbac/validation"

	"github.com/ktriage/ktriage/collectors/objects"
)

// Lacking returns what the wanted rules allow and the others do not, as rules of one resource or URL each.
func Lacking(have, want []rbacv1.PolicyRule) (out []rbacv1.PolicyRule) {
	for _, w := range want {
		var parts []rbacv1.PolicyRule
		for _, url := range w.NonResourceURLs {
			parts = append(parts, rbacv1.PolicyRule{NonResourceURLs: []string{url}})
		}
		for _, group := range w.APIGroups {
			if group == "extensions" { // not served since 1.22
				continue
			}
			for _, resource := range w.Resources {
				parts = append(parts, rbacv1.PolicyRule{APIGroups: []string{group}, Resources: []string{resource}, ResourceNames: w.ResourceNames})
			}
		}
		for _, part := range parts {
			for _, verb := range w.Verbs {
				if !allowed(have, verb, part) && !allowed(out, verb, part) {
					part.Verbs = append(part.Verbs, verb)
				}
			}
			if part.Verbs != nil {
				out = append(out, part)
			}
		}
	}
	return out
}

// allowed reports whether the rules allow a verb on the resource or URL of part.
func allowed(rules []rbacv1.PolicyRule, verb string, part rbacv1.PolicyRule) bool {
	part.Verbs = []string{verb}
	covered, _ := validation.Covers(rules, []rbacv1.PolicyRule{part})
	return covered
}

// RulesOf returns the rules of a collected role.
func RulesOf(role *objects.RBAC) (out []rbacv1.PolicyRule) {
	for _, r := range role.Rules {
		out = append(out, rbacv1.PolicyRule{
			Verbs: r.Verbs, APIGroups: r.APIGroups, Resources: r.Resources, ResourceNames: r.ResourceNames, NonResourceURLs: r.NonResourceURLs,
		})
	}
	return out
}

// User is the name of a subject in the API server's messages. Of a group it is how its members' names start, if that is known.
func User(s objects.Ref) string {
	switch {
	case s.Kind == rbacv1.ServiceAccountKind:
		return "system:serviceaccount:" + s.Namespace + ":" + s.Name
	case s.Kind == rbacv1.UserKind:
		return s.Name
	case strings.HasPrefix(s.Name, "system:bootstrappers"):
		return "system:bootstrap:"
	}
	return map[string]string{"system:nodes": "system:node:", "kubeadm:cluster-admins": "kubernetes-admin"}[s.Name]
}

// Unbound returns the subjects of a default binding that no binding gives its role.
func (o Objects) Unbound(d Default) []objects.Ref {
	left := slices.Clone(d.Subjects)
	for at, x := range o.byRef {
		b, ok := x.(*objects.RBAC)
		if !ok || at.Kind != d.Kind || at.Namespace != d.Namespace || b.RoleRef.Kind != d.Role.Kind || b.RoleRef.Name != d.Role.Name {
			continue
		}
		for _, s := range b.Subjects {
			if s.Kind == rbacv1.ServiceAccountKind && s.Namespace == "" {
				s.Namespace = at.Namespace
			}
			left = slices.DeleteFunc(left, func(want objects.Ref) bool { return s == want || (s.Kind == rbacv1.UserKind && s.Name == User(want)) })
		}
	}
	return left
}
