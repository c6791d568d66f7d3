package objectedit

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/edit"
)

// An rbacState is the default RBAC policy of a cluster, and the roles and bindings that it has.
type rbacState struct {
	policy []defaults.Default
	have   defaults.Objects
	served map[schema.GroupResource]bool
	// unread is set if an object that decides which defaults the cluster has could not be read.
	unread error
}

func (a api) readRBAC(ctx context.Context) (state rbacState, err error) {
	release, err := a.release(ctx)
	if err != nil {
		return state, err
	}
	exists := func(path string) bool {
		found, err := a.get(ctx, "/api/v1/namespaces/kube-system"+path)
		state.unread = cmp.Or(state.unread, err)
		return found != nil
	}
	hasAccount := func(name string) bool { return exists("/serviceaccounts/" + name) }
	policy := defaults.Upstream(release.Minor)
	if exists("/configmaps/kubeadm-config") {
		policy = append(policy, defaults.Kubeadm(release, hasAccount)...)
	}
	if state.have, err = a.listRBAC(ctx, policy); err != nil {
		return state, err
	}
	state.policy = state.have.WithGated(policy, defaults.GatedRoles(release.Minor), hasAccount)
	state.served, err = a.servedResources(ctx, state.policy)
	return state, err
}

func (a api) release(ctx context.Context) (release cluster.Release, err error) {
	var version struct {
		GitVersion string `json:"gitVersion"`
	}
	if err = a.read(ctx, "/version", &version); err == nil {
		release, err = cluster.ParseRelease(version.GitVersion)
	}
	if err != nil {
		return release, fmt.Errorf("read the API server's version: %w", err)
	}
	return release, nil
}

// listRBAC reads every collection that holds a default, because another binding may have taken the place of one.
func (a api) listRBAC(ctx context.Context, policy []defaults.Default) (defaults.Objects, error) {
	var all []*objects.RBAC
	listed := map[string]bool{}
	for _, d := range policy {
		path := rbacPath(d.Kind, d.Namespace)
		if listed[path] {
			continue
		}
		listed[path] = true
		items, err := listAll[*objects.RBAC](ctx, a, path)
		if err != nil {
			return defaults.Objects{}, fmt.Errorf("list %ss: %w", d.Kind, err)
		}
		for _, item := range items {
			item.Kind = d.Kind // the items of a list have none
		}
		all = append(all, items...)
	}
	return defaults.ObjectsOf(all), nil
}

// servedResources discovers the API groups that the gated rules of a policy refer to.
func (a api) servedResources(ctx context.Context, policy []defaults.Default) (map[schema.GroupResource]bool, error) {
	var groups []string
	for _, d := range policy {
		for _, rule := range d.Gated {
			groups = append(groups, rule.APIGroups...)
		}
	}
	served := map[schema.GroupResource]bool{}
	isWanted := func(version schema.GroupVersion) bool { return slices.Contains(groups, version.Group) }
	failed, err := a.discover(ctx, isWanted, func(r resource) bool {
		served[schema.GroupResource{Group: r.version.Group, Resource: r.Name}] = true
		return true
	})
	if err == nil && len(failed) > 0 {
		err = fmt.Errorf("discovery failed for %s", strings.Join(failed, ", "))
	}
	return served, err
}

// servedRules drops the rules for resources that the API server does not serve, as their feature gates are off.
func (s rbacState) servedRules(gated []rbacv1.PolicyRule) []rbacv1.PolicyRule {
	return slices.DeleteFunc(slices.Clone(gated), func(rule rbacv1.PolicyRule) bool {
		name, _, _ := strings.Cut(rule.Resources[0], "/")
		return !s.served[schema.GroupResource{Group: rule.APIGroups[0], Resource: name}]
	})
}

// appended returns the change that adds an item to a list.
func appended(list string, item any) edit.Change {
	value, _ := json.Marshal(item) // an API type
	return edit.Change{Op: edit.Append, Name: list, Value: string(value)}
}
