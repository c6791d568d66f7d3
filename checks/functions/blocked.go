package functions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/advise/command"
)

// ownWrites are the resources that only the cluster's own components write, and the function that needs each. A user's
// rejected request is no fault of the control plane, and the counters do not say who was rejected.
var ownWrites = []struct {
	resource string
	failure  condition.Kind
}{
	{"leases", condition.WritesFail},
	{"pods/binding", condition.ScheduleFails},
	{"replicasets", condition.ReconcileFails},
	{"replicasets/status", condition.ReconcileFails},
	{"deployments/status", condition.ReconcileFails},
	{"daemonsets/status", condition.ReconcileFails},
	{"statefulsets/status", condition.ReconcileFails},
	{"jobs/status", condition.ReconcileFails},
	{"namespaces/finalize", condition.ReconcileFails},
	{"pods/status", condition.StartPodsFails},
	{"nodes/status", condition.StartPodsFails},
	{"serviceaccounts/token", condition.StartPodsFails},
	{"endpointslices", condition.ServicesFail},
}

// retried is how many failures without a success are a client's retries, and not a race that it lost (heuristic).
const retried = 3

// The facts that blocked reads.
var blockers = []collectors.Any{apiserver.Requests, apiserver.PolicyDenials, functions.NewPolicies, functions.Denied}

// writes counts the writes to a resource at all API servers that ended with one of the statuses, or classes such as "2".
func writes(p *checks.Pass, resource string, codes ...string) (window, lifetime float64) {
	servers, _ := checks.All(p, apiserver.Requests)
	for _, s := range servers {
		n := s.Value.Sum(func(r apiserver.Row) bool {
			return r.Changes() && r.InSLO() && strings.TrimSuffix(r.Resource+"/"+r.Subresource, "/") == resource &&
				slices.ContainsFunc(codes, func(c string) bool { return strings.HasPrefix(r.Code, c) })
		})
		window, lifetime = window+n.Window, lifetime+n.Lifetime
	}
	return window, lifetime
}

// rejected says how the writes to a resource are rejected after their authorization, and by which policy if that is known.
// It returns "" if they are not.
func rejected(p *checks.Pass, resource string) (how, policy string) {
	window, lifetime := writes(p, resource, "400", "403", "422")
	if ok, _ := writes(p, resource, "2"); ok > 0 || lifetime == 0 {
		return "", ""
	}
	policies, _ := checks.One(p, functions.NewPolicies)
	servers, _ := checks.All(p, apiserver.PolicyDenials)
	for _, x := range policies {
		denied := func(a collectors.Answer[apiserver.Tally]) bool { return a.Value.By[x.Name].Lifetime > 0 }
		if x.Matches(resource) && slices.ContainsFunc(servers, denied) {
			return fmt.Sprintf("ValidatingAdmissionPolicy %s, created %s ago, denies writes to %s (%.0f rejected)",
				x.Name, checks.Span(x.Age), resource, lifetime), x.Name
		}
	}
	if window < retried {
		return "", ""
	}
	return fmt.Sprintf("all %.0f writes to %s in the window were rejected by admission or validation", window, resource), ""
}

// blocked reports the first request on a function's path that RBAC denies or admission rejects, and whether there is one.
func blocked(p *checks.Pass, t collectors.Target, failure condition.Kind, by condition.Program) bool {
	denied, _ := checks.One(p, functions.Denied)
	if i := slices.IndexFunc(denied, func(d functions.Duty) bool { return d.Failure == failure }); i >= 0 {
		d := denied[i]
		v := p.Warn(t, "%s lacks the RBAC permission to %s", d.User(), d).On(by, "").With(condition.Resource, d.Resource).Blames(condition.RBACDenied)
		if command.Usable(d.User()) {
			v.OnlyRemedy(checks.Remedy{Title: "list what it may do", Command: "kubectl auth can-i --list --as=" + command.Quote(d.User()), Risk: checks.ReadOnly},
				checks.Remedy{Title: "restore the rule in its ClusterRole, or the ClusterRoleBinding", Risk: checks.Disruptive})
		}
		return true
	}
	for _, w := range ownWrites {
		if how, policy := rejected(p, w.resource); how != "" && w.failure == failure {
			p.Warn(t, "%s", how).With(condition.Resource, w.resource).With(condition.Policy, policy)
			return true
		}
	}
	return false
}
