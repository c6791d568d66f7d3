package functions

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/rights"
)

// A Duty is a request that one identity must be allowed for a function to work.
type Duty struct {
	Failure               condition.Kind // of the function
	Account               string         // a ServiceAccount in kube-system, or a user "system:…"
	Verb, Group, Resource string         // or a path
}

const accountPrefix = "system:serviceaccount:kube-system:"

// User is the identity as the API server knows it.
func (d Duty) User() string {
	if strings.HasPrefix(d.Account, "system:") {
		return d.Account
	}
	return accountPrefix + d.Account
}

// String is "create replicasets.apps".
func (d Duty) String() string { return d.Verb + " " + rights.WithGroup(d.Resource, d.Group) }

// controllerDuties are the requests that a controller makes only when it has work, so that an idle cluster shows no trace of their
// denial. Source: k8s.io/kubernetes, plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go.
var controllerDuties = []Duty{
	{condition.ReconcileFails, "deployment-controller", "create", "apps", "replicasets"},
	{condition.ReconcileFails, "deployment-controller", "update", "apps", "deployments/status"},
	{condition.ReconcileFails, "replicaset-controller", "create", "", "pods"},
	{condition.ReconcileFails, "replicaset-controller", "update", "apps", "replicasets/status"},
	{condition.ReconcileFails, "daemon-set-controller", "create", "", "pods"},
	{condition.ReconcileFails, "statefulset-controller", "create", "", "pods"},
	{condition.ReconcileFails, "job-controller", "create", "", "pods"},
	{condition.ReconcileFails, "generic-garbage-collector", "delete", "apps", "replicasets"},
	{condition.ReconcileFails, "namespace-controller", "get", "", "/apis"},
	{condition.ReconcileFails, "namespace-controller", "deletecollection", "", "configmaps"},
	{condition.ReconcileFails, "namespace-controller", "update", "", "namespaces/finalize"},
	{condition.StartPodsFails, "service-account-controller", "create", "", "serviceaccounts"},
	{condition.StartPodsFails, "root-ca-cert-publisher", "create", "", "configmaps"},
	{condition.ServicesFail, "endpointslice-controller", "create", "discovery.k8s.io", "endpointslices"},
}

// duties lists those of the identities that are seen to be in use.
func duties(s *collectors.Snapshot) (out []Duty) {
	all, _ := cluster.Instances.One(s)
	a, _ := Pods.One(s)
	v, _ := cluster.Version.One(s)
	ownAccounts := func(i cluster.Instance) bool {
		return i.Role == cluster.RoleControllers && i.Flag("use-service-account-credentials", "") == "true"
	}
	if slices.ContainsFunc(all, ownAccounts) && v.Minor >= 21 { // from when all of those controllers exist
		out = append(out, controllerDuties...)
		if a.ProxyAccount != "" { // a provider's may use the node's credentials instead
			out = append(out, Duty{condition.ServicesFail, a.ProxyAccount, "watch", "", "services"},
				Duty{condition.ServicesFail, a.ProxyAccount, "watch", "discovery.k8s.io", "endpointslices"})
		}
	}
	if slices.ContainsFunc(all, func(i cluster.Instance) bool { return i.Role == cluster.RoleScheduler }) {
		out = append(out, Duty{condition.ScheduleFails, "system:kube-scheduler", "create", "", "pods/binding"})
	}
	if a.DNSAccount != "" {
		out = append(out, Duty{condition.ClusterDNSFails, a.DNSAccount, "list", "", "services"})
	}
	return out
}

// Denied asks by access reviews, some of which leases.Elected makes too.
var Denied = &collectors.Fact[[]Duty]{
	ID:      "functions.denied",
	Doc:     "which requests that a function depends on are denied to the scheduler, the controllers and the add-ons",
	Needs:   []collectors.Any{cluster.Instances, cluster.Version, Pods},
	Targets: whole,
	Ask: func(s *collectors.Snapshot, _ collectors.Target) (rs []collectors.Request) {
		for _, d := range duties(s) {
			resource, sub, _ := strings.Cut(d.Resource, "/")
			q := url.Values{"as": {d.User()}, "in": {"system:authenticated"}, "verb": {d.Verb}, "resource": {resource}}
			if resource == "" {
				q, sub = url.Values{"as": q["as"], "verb": q["verb"], "path": {d.Resource}}, ""
			}
			if d.User() != d.Account {
				q["in"] = []string{"system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated"}
			}
			for key, value := range map[string]string{"group": d.Group, "subresource": sub} {
				if value != "" {
					q.Set(key, value)
				}
			}
			rs = append(rs, collectors.Request{Verb: collectors.Review, URL: "kube:/?" + q.Encode()})
		}
		return rs
	},
	Partial: true,
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[[]Duty] {
		return collectors.Folder[[]Duty]{Done: func(rs []collectors.Answered) (out []Duty, _ error) {
			for i, d := range duties(s) {
				var review struct{ Status *struct{ Allowed bool } }
				if rs[i].Gap == nil && json.Unmarshal(rs[i].Body, &review) == nil && review.Status != nil && !review.Status.Allowed {
					out = append(out, d)
				}
			}
			return out, nil
		}}
	},
}
