package generate

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// rbacWords tell a message about a permission from one that merely has the name of a component and of a resource.
func rbacWords() []string {
	return []string{"RBAC", "forbidden", "permission", "role", "ClusterRole", "binding", "RoleBinding", "ClusterRoleBinding"}
}

// rbacChanges removes each binding, and each rule of the roles that are bound.
func rbacChanges(inv Inventory) []Change {
	var out []Change
	for _, role := range inv.Roles {
		var subjects []rbacv1.Subject
		for _, b := range inv.Bindings {
			clusterRole := b.RoleRef.Kind == "ClusterRole"
			if b.RoleRef.Name != role.Name || clusterRole != (role.Namespace == "") || !clusterRole && b.Namespace != role.Namespace {
				continue
			}
			subjects = append(subjects, b.Subjects...)
			kind, collection := rbacResource("RoleBinding", b.Namespace)
			name := path.Join(b.Namespace, b.Name)
			out = append(out, inv.reread(Change{
				Label:   label(RBACBinding, name+"/delete", fmt.Sprintf("%s %s is deleted", kind, name), rbacNames(b.Name), rbacWords()),
				Objects: []ObjectEdit{{Collection: collection, Name: b.Name, Before: b}},
			}, b.Subjects, role.Rules))
		}
		if len(subjects) == 0 || role.AggregationRule != nil { // a controller would restore an aggregated rule
			continue
		}
		kind, collection := rbacResource("Role", role.Namespace)
		name := path.Join(role.Namespace, role.Name)
		for i, rule := range role.Rules {
			after := role.DeepCopy()
			after.Rules = slices.Delete(after.Rules, i, i+1)
			objects := slices.Concat(rule.Resources, rule.NonResourceURLs)
			names := [][]string{rbacNames(role.Name), rbacWords()}
			if !slices.Contains(objects, "*") {
				names = append(names, slices.Concat(objects, qualified(rule)))
			}
			doc := fmt.Sprintf("%s %s loses its rule to %s %s", kind, name, strings.Join(rule.Verbs, ", "), strings.Join(objects, ", "))
			out = append(out, inv.reread(Change{
				Label:   label(RBACRule, fmt.Sprintf("%s/%d", name, i), doc, names...),
				Objects: []ObjectEdit{{Collection: collection, Name: role.Name, Before: role, After: after}},
			}, subjects, role.Rules[i:i+1]))
		}
	}
	return out
}

// qualified lists a rule's subresources as kubectl names them: deployments.apps/status.
func qualified(rule rbacv1.PolicyRule) (out []string) {
	for _, group := range rule.APIGroups {
		for _, name := range rule.Resources {
			if resource, sub, ok := strings.Cut(name, "/"); ok && group != "" {
				out = append(out, resource+"."+group+"/"+sub)
			}
		}
	}
	return out
}

func rbacResource(kind, namespace string) (fullKind, collection string) {
	collection = "/apis/rbac.authorization.k8s.io/v1/"
	if namespace == "" {
		kind = "Cluster" + kind
	} else {
		collection += "namespaces/" + namespace + "/"
	}
	return kind, collection + strings.ToLower(kind) + "s"
}

// rbacNames has the last part of a name too, which is usually that of the ServiceAccount.
func rbacNames(name string) []string {
	return slices.Compact([]string{name, name[strings.LastIndex(name, ":")+1:]})
}

// reread restarts the subjects that lose the right to watch: an open watch outlives its permission.
func (inv Inventory) reread(c Change, subjects []rbacv1.Subject, lost []rbacv1.PolicyRule) Change {
	if !slices.ContainsFunc(lost, func(r rbacv1.PolicyRule) bool { return slices.Contains(r.Verbs, "watch") }) {
		return c
	}
	for _, s := range subjects {
		for program := range inv.Nodes[0].commands() {
			if s.Kind == rbacv1.UserKind && s.Name == "system:"+program {
				c.Restart = append(c.Restart, program)
			}
		}
		for _, w := range inv.workloads() {
			if s.Kind == rbacv1.ServiceAccountKind && s.Namespace == metav1.NamespaceSystem && s.Name == w.pod.ServiceAccountName {
				c.Recreate = append(c.Recreate, w.selector)
			}
		}
	}
	if len(c.Restart) > 0 {
		for _, n := range inv.Nodes {
			c.Nodes = append(c.Nodes, n.Name)
		}
	}
	return c
}

// admissionChanges denies all requests to each resource and subresource that has any that pass through admission.
func admissionChanges(inv Inventory, seed Seed) []Change {
	const group = "/apis/admissionregistration.k8s.io/v1/"
	admitted := func(verb string) bool { return verb != "get" && verb != "list" && verb != "watch" }
	var out []Change
	for _, r := range inv.Resources {
		if !slices.ContainsFunc(r.Verbs, admitted) {
			continue
		}
		id := cmp.Or(r.Group, "core") + "/" + r.Name
		meta := metav1.ObjectMeta{Name: fmt.Sprintf("guardrail-%04x", uint16(seed.hash(id)))} // it gives no hint
		policy := admissionv1.ValidatingAdmissionPolicy{ObjectMeta: meta, Spec: admissionv1.ValidatingAdmissionPolicySpec{
			MatchConstraints: &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{{
				RuleWithOperations: admissionv1.RuleWithOperations{
					Operations: []admissionv1.OperationType{admissionv1.OperationAll},
					Rule:       admissionv1.Rule{APIGroups: []string{r.Group}, APIVersions: []string{"*"}, Resources: []string{r.Name}},
				},
			}}},
			Validations: []admissionv1.Validation{{Expression: "false", Message: "not approved"}},
		}}
		binding := admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: meta, Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: meta.Name, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
		}}
		out = append(out, Change{
			Label: label(Admission, id, fmt.Sprintf("ValidatingAdmissionPolicy %s denies %s", meta.Name, id), []string{meta.Name}),
			Objects: []ObjectEdit{
				{Collection: group + "validatingadmissionpolicies", Name: meta.Name, After: policy},
				{Collection: group + "validatingadmissionpolicybindings", Name: meta.Name, After: binding},
			},
		})
	}
	return out
}
