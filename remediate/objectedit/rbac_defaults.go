package objectedit

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	defaultRBACLabel = "the default RBAC policy"
	// substitutePrefix begins the name of a binding that stands in for a default one with another role.
	substitutePrefix = "ktriage:"
)

// A restoration is what one role or binding needs in order to grant its default permissions.
type restoration struct {
	ref objects.Ref
	// manifest is set if the object is to be created, and changes otherwise.
	manifest string
	changes  []edit.Change
}

// PlanRBACDefaults plans the restoration of default roles and bindings. Like an API server at its start, it creates the
// missing ones and adds lost rules and subjects. Unlike an API server, it never removes anything.
// Source: k8s.io/component-helpers/auth/rbac/reconciliation.
func (c *Cluster) PlanRBACDefaults(ctx context.Context, selection *edit.RBACDefaults) (*Edit, error) {
	state, err := c.readRBAC(ctx)
	if err != nil {
		return nil, err
	}
	selected, err := selectDefaults(state.policy, selection)
	if err != nil {
		return nil, err
	}
	var planned []*object
	held := map[defaults.Hold][]string{}
	for _, want := range selected {
		needed, differs := state.restorationOf(want)
		if !differs {
			continue
		}
		hold := state.have.HoldOn(want)
		isNamed := slices.ContainsFunc(selection.Names, func(name string) bool { return namesExactly(name, want) })
		isOverruled := hold == defaults.Revocable && isNamed
		if hold != "" && !isOverruled {
			held[hold] = append(held[hold], want.Ref.String())
			continue
		}
		x, err := c.planRestoration(ctx, needed)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", needed.ref, err)
		}
		planned = append(planned, x)
	}
	note := describeHeld(held)
	if state.unread != nil && len(selection.Names) == 0 {
		unread := fmt.Errorf("the roles of kubeadm and of optional features were not checked: %w", state.unread)
		if len(planned) == 0 {
			return nil, needing(unread, "get on ConfigMaps and ServiceAccounts in namespace kube-system")
		}
		note = strings.TrimSpace(note + "\n" + unread.Error())
	}
	switch {
	case len(planned) > 0:
		e := c.newEdit(defaultRBACLabel, note, planned...)
		e.restoresDefaults = true
		return e, nil
	case note != "":
		return nil, fmt.Errorf("%s: %w\n%s", defaultRBACLabel, txn.ErrNoChange, note)
	}
	return nil, fmt.Errorf("%s: %w", defaultRBACLabel, txn.ErrNoChange)
}

// selectDefaults returns the part of a policy that an edit covers. Roles come first, because the API server checks a
// new binding against its role.
func selectDefaults(policy []defaults.Default, selection *edit.RBACDefaults) ([]defaults.Default, error) {
	for _, name := range slices.Concat(selection.Names, selection.Except) {
		if !slices.ContainsFunc(policy, func(d defaults.Default) bool { return selects(name, d) }) {
			return nil, usererr.Usagef("%q is not a default role or binding of this cluster", name)
		}
	}
	var roles, bindings []defaults.Default
	for _, d := range policy {
		selectsIt := func(name string) bool { return selects(name, d) }
		isIncluded := len(selection.Names) == 0 || slices.ContainsFunc(selection.Names, selectsIt)
		switch {
		case !isIncluded || slices.ContainsFunc(selection.Except, selectsIt):
		case d.Binding():
			bindings = append(bindings, d)
		default:
			roles = append(roles, d)
		}
	}
	return append(roles, bindings...), nil
}

// selects reports whether an argument names a default. A final * stands for the rest of a name.
func selects(name string, d defaults.Default) bool {
	if prefix, isPattern := strings.CutSuffix(name, "*"); isPattern {
		return strings.HasPrefix(d.Name, prefix) || strings.HasPrefix(edit.RBACName(d.Kind, d.Name), prefix)
	}
	return namesExactly(name, d)
}

// namesExactly accepts a name with or without its kind.
func namesExactly(name string, d defaults.Default) bool {
	return name == d.Name || name == edit.RBACName(d.Kind, d.Name)
}

// restorationOf returns what a default needs, or false if the cluster grants all of it.
func (s rbacState) restorationOf(want defaults.Default) (restoration, bool) {
	present, _ := s.have.Get(want.Ref).(*objects.RBAC)
	if want.Binding() {
		return s.restorationOfBinding(want, present)
	}
	want.Gated = s.servedRules(want.Gated)
	if present == nil {
		return restoration{ref: want.Ref, manifest: want.Manifest()}, true
	}
	rules := want.Rules
	if wasEdited(present) { // otherwise it has all rules whose feature gates are on
		rules = slices.Concat(want.Rules, want.Gated)
	}
	needed := restoration{ref: want.Ref}
	for _, rule := range defaults.Lacking(defaults.RulesOf(present), rules) {
		needed.changes = append(needed.changes, appended("rules", rule))
	}
	return needed, len(needed.changes) > 0
}

func (s rbacState) restorationOfBinding(want defaults.Default, present *objects.RBAC) (restoration, bool) {
	unbound := s.have.Unbound(want)
	if len(unbound) == 0 {
		return restoration{}, false
	}
	want.Subjects = defaults.WithoutAnonymous(unbound)
	if present == nil {
		return restoration{ref: want.Ref, manifest: want.Manifest()}, true
	}
	if present.RoleRef.Kind != want.Role.Kind || present.RoleRef.Name != want.Role.Name {
		// A roleRef cannot be edited, and deleting the binding would take its role from its subjects.
		want.Name = substitutePrefix + want.Name
		return restoration{ref: want.Ref, manifest: want.Manifest()}, true
	}
	needed := restoration{ref: want.Ref}
	for _, subject := range want.Subjects {
		needed.changes = append(needed.changes, appended("subjects", defaults.Subject(subject)))
	}
	return needed, true
}

// wasEdited reports whether anybody but the API server has written a role.
func wasEdited(role *objects.RBAC) bool {
	for _, entry := range role.ManagedFields {
		if entry.Manager != "kube-apiserver" {
			return true
		}
	}
	return false
}

// planRestoration tries a restoration as a server-side dry run.
func (c *Cluster) planRestoration(ctx context.Context, needed restoration) (*object, error) {
	x := &object{Path: rbacPath(needed.ref.Kind, needed.ref.Namespace) + "/" + needed.ref.Name}
	if needed.manifest != "" {
		return x, c.tryCreation(ctx, x, needed.manifest)
	}
	now, err := c.get(ctx, x.Path)
	if err != nil {
		return nil, err
	}
	if now == nil {
		return nil, txn.ErrChanged
	}
	x.Before = bare(now)
	x.uid = meta(now).GetUID()
	return x, c.change(ctx, x, needed.changes, false)
}

func (c *Cluster) tryCreation(ctx context.Context, x *object, manifest string) (err error) {
	if x.wanted, err = decode([]byte(manifest)); err != nil {
		return err
	}
	if x.After, err = c.put(ctx, x, txn.Forward, dryRun); err != nil {
		return fmt.Errorf("dry run: %w", err)
	}
	return nil
}

func rbacPath(kind, namespace string) string {
	r := resource{version: rbacv1.SchemeGroupVersion}
	r.Name = strings.ToLower(kind) + "s"
	r.Namespaced = namespace != ""
	return r.path(namespace)
}

// describeHeld has a line for each reason why defaults are not restored.
func describeHeld(held map[defaults.Hold][]string) string {
	var lines []string
	for _, hold := range slices.Sorted(maps.Keys(held)) {
		lines = append(lines, fmt.Sprintf("not restored: %s, because %s", checks.List(held[hold], 5), hold))
	}
	return strings.Join(lines, "\n")
}
