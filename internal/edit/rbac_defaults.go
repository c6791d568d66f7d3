package edit

import "strings"

// RBACDefaults restores the roles and bindings that Kubernetes and kubeadm create.
type RBACDefaults struct {
	// Names selects the roles and bindings, as kind/name or by a name for all kinds.
	// Without any, the edit covers all that may be restored without being named.
	Names []string
	// Except names those to leave as they are.
	Except []string
	// Sample is the change of one of those objects that has an owner, if any does. It is not part of the command.
	Sample *Object
}

// Args returns the arguments of the command that makes the edit.
func (r *RBACDefaults) Args() []string {
	args := append([]string{"fix", "rbac-defaults"}, r.Names...)
	if len(r.Except) > 0 {
		args = append(args, "--except="+strings.Join(r.Except, ","))
	}
	return args
}

// RBACName returns the name that selects a role or a binding of only one kind.
func RBACName(kind, name string) string {
	return strings.ToLower(kind) + "/" + name
}
