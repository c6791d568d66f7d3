package defaults

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/objects"
)

// Lacking returns what the wanted rules allow and the others do not, as rules of one resource or URL each.
func Lacking(have, want []objects.PolicyRule) (out []objects.PolicyRule) {
	for _, w := range want {
		var parts []objects.PolicyRule
		for _, url := range w.NonResourceURLs {
			parts = append(parts, objects.PolicyRule{NonResourceURLs: []string{url}})
		}
		for _, group := range w.APIGroups {
			if group == "extensions" { // not served since 1.22
				continue
			}
			for _, resource := range w.Resources {
				parts = append(parts, objects.PolicyRule{APIGroups: []string{group}, Resources: []string{resource}, ResourceNames: w.ResourceNames})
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

// allowed matches as the RBAC authorizer does.
func allowed(rules []objects.PolicyRule, verb string, part objects.PolicyRule) bool {
	has := func(list []string, x string) bool { return slices.Contains(list, x) || slices.Contains(list, "*") }
	allows := func(name string) bool {
		return slices.ContainsFunc(rules, func(r objects.PolicyRule) bool {
			if part.NonResourceURLs != nil {
				return has(r.Verbs, verb) && slices.ContainsFunc(r.NonResourceURLs, func(u string) bool {
					prefix, wild := strings.CutSuffix(u, "*")
					return u == part.NonResourceURLs[0] || wild && strings.HasPrefix(part.NonResourceURLs[0], prefix)
				})
			}
			_, sub, _ := strings.Cut(part.Resources[0], "/")
			return has(r.Verbs, verb) && has(r.APIGroups, part.APIGroups[0]) &&
				(has(r.Resources, part.Resources[0]) || slices.Contains(r.Resources, "*/"+sub)) &&
				(len(r.ResourceNames) == 0 || slices.Contains(r.ResourceNames, name))
		})
	}
	if part.ResourceNames == nil {
		return allows("")
	}
	return !slices.ContainsFunc(part.ResourceNames, func(name string) bool { return !allows(name) })
}

// User is the name of a subject in the API server's messages. Of a group it is how its members' names start, if that is known.
func User(s objects.Ref) string {
	switch {
	case s.Kind == "ServiceAccount":
		return "system:serviceaccount:" + s.Namespace + ":" + s.Name
	case s.Kind == "User":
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
			if s.Kind == "ServiceAccount" && s.Namespace == "" {
				s.Namespace = at.Namespace
			}
			left = slices.DeleteFunc(left, func(want objects.Ref) bool { return s == want || s.Kind == "User" && s.Name == User(want) })
		}
	}
	return left
}
