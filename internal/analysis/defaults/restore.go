package defaults

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/ktriage/ktriage/collectors/objects"
)

// ControllerPrefix begins the name of the role and of the binding of each controller in kube-controller-manager.
const ControllerPrefix = "system:controller:"

// ObjectsOf returns the set of some roles and bindings. Each must have its kind.
func ObjectsOf(all []*objects.RBAC) Objects {
	o := Objects{byRef: map[objects.Ref]objects.Object{}}
	for _, object := range all {
		o.byRef[objects.Ref{Kind: object.Kind, Namespace: object.Namespace, Name: object.Name}] = object
	}
	return o
}

// WithGated adds to a policy what the controllers need that depend on a feature gate.
//
// The API server creates the binding of such a controller together with its role, so the role shows that the cluster has the
// feature. Source: kubernetes, addControllerRole in plugin/pkg/auth/authorizer/rbac/bootstrappolicy.
//
// A role that is missing is added if its controller has a ServiceAccount, which the controller manager creates when it starts
// that controller. It is also added if the roles of most other controllers are missing, as after a deletion by pattern.
func (o Objects) WithGated(policy, gatedRoles []Default, hasAccount func(name string) bool) []Default {
	policy = slices.Clone(policy)
	bind := func(role objects.Ref) {
		binding := objects.Ref{Kind: "ClusterRoleBinding", Name: role.Name}
		if !slices.ContainsFunc(policy, func(d Default) bool { return d.Ref == binding }) {
			account := InSystem(rbacv1.ServiceAccountKind, strings.TrimPrefix(role.Name, ControllerPrefix))
			policy = append(policy, Default{Ref: binding, Role: role, Subjects: []objects.Ref{account}})
		}
	}
	controllers, missing := 0, 0
	for _, d := range policy {
		if d.Kind == "ClusterRole" && strings.HasPrefix(d.Name, ControllerPrefix) {
			if controllers++; o.Get(d.Ref) == nil {
				missing++
			}
		}
	}
	for _, role := range gatedRoles {
		if o.Gap(role.Kind) == nil && o.Get(role.Ref) == nil && (2*missing > controllers || hasAccount(strings.TrimPrefix(role.Name, ControllerPrefix))) {
			policy = append(policy, role)
			bind(role.Ref)
		}
	}
	for _, role := range o.Refs("ClusterRole") {
		// A copy, such as system:controller:job-controller-backup, keeps the label.
		isCopy := slices.ContainsFunc(policy, func(d Default) bool { return d.Name != role.Name && strings.HasPrefix(role.Name, d.Name) })
		if strings.HasPrefix(role.Name, ControllerPrefix) && o.Get(role).GetLabels()[bootstrapLabel] == bootstrapValue && !isCopy {
			bind(role)
		}
	}
	return policy
}

// A Hold is a reason not to restore a default that differs. Its value can follow "because".
type Hold string

// The holds.
const (
	Protected Hold = "it is annotated " + rbacv1.AutoUpdateAnnotationKey + ": false"
	Anonymous Hold = "it grants anonymous access"
	Uncertain Hold = "this version of Kubernetes may not have it"
	// Revocable is the only hold that does not apply to a default that the operator names.
	Revocable Hold = "kubeadm's bindings can be removed to revoke access; name it to restore it"
)

// revocable are the bindings of kubeadm that admit an administrator or a new node. Nothing creates them again.
var revocable = []string{
	"kubeadm:cluster-admins",
	"kubeadm:get-nodes",
	"kubeadm:kubelet-bootstrap",
	"kubeadm:node-autoapprove-bootstrap",
	"kubeadm:node-autoapprove-certificate-rotation",
}

// HoldOn returns why a default that differs is left as it is, or "".
func (o Objects) HoldOn(d Default) Hold {
	present := o.Get(d.Ref)
	switch {
	case present != nil && present.GetAnnotations()[rbacv1.AutoUpdateAnnotationKey] == "false":
		return Protected
	case d.Binding() && len(WithoutAnonymous(o.Unbound(d))) == 0:
		return Anonymous
	case !d.Binding() && o.isBoundToAnonymous(d.Ref):
		return Anonymous
	case d.presumed && (!d.Binding() || o.Get(d.Role) == nil):
		return Uncertain
	case d.Kubeadm && slices.Contains(revocable, d.Name):
		return Revocable
	}
	return ""
}

// WithoutAnonymous returns the subjects that must authenticate.
func WithoutAnonymous(subjects []objects.Ref) []objects.Ref {
	return slices.DeleteFunc(slices.Clone(subjects), isAnonymous)
}

func isAnonymous(subject objects.Ref) bool {
	return subject.Name == "system:unauthenticated" || subject.Name == "system:anonymous"
}

func (o Objects) isBoundToAnonymous(role objects.Ref) bool {
	for _, object := range o.byRef {
		binding, ok := object.(*objects.RBAC)
		if !ok || binding.RoleRef.Kind != role.Kind || binding.RoleRef.Name != role.Name {
			continue
		}
		isInScope := role.Namespace == "" || role.Namespace == binding.Namespace
		if isInScope && slices.ContainsFunc(binding.Subjects, isAnonymous) {
			return true
		}
	}
	return false
}
