package functions

import (
	"fmt"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/model/command"
)

// A duty is a write that a function needs.
type duty struct {
	operation       admissionv1.OperationType
	group, resource string
	failure         condition.Kind
	// shared is set if users make it too. Their rejected request is no fault of the control plane, and the counters do not
	// say who was rejected.
	shared bool
}

const create, update = admissionv1.Create, admissionv1.Update

var duties = []duty{
	{update, "coordination.k8s.io", "leases", condition.WritesFail, false},
	{create, "", "pods/binding", condition.ScheduleFails, false},
	{create, "apps", "replicasets", condition.ReconcileFails, false},
	{update, "apps", "replicasets/status", condition.ReconcileFails, false},
	{update, "apps", "deployments/status", condition.ReconcileFails, false},
	{update, "apps", "daemonsets/status", condition.ReconcileFails, false},
	{update, "apps", "statefulsets/status", condition.ReconcileFails, false},
	{update, "batch", "jobs/status", condition.ReconcileFails, false},
	{update, "", "namespaces/finalize", condition.ReconcileFails, false},
	{update, "", "namespaces/status", condition.ReconcileFails, false},
	{update, "", "pods/status", condition.StartPodsFails, false},
	{update, "", "nodes/status", condition.StartPodsFails, false},
	{create, "", "serviceaccounts/token", condition.StartPodsFails, false},
	{create, "discovery.k8s.io", "endpointslices", condition.ServicesFail, false},
	{create, "", "pods", condition.ReconcileFails, true},
	{admissionv1.Delete, "", "pods", condition.ReconcileFails, true},
	{update, "apps", "deployments", condition.ReconcileFails, true}, // the controller writes the revision
	{create, "", "serviceaccounts", condition.StartPodsFails, true}, // for a new namespace, like kube-root-ca.crt
	{create, "", "configmaps", condition.StartPodsFails, true},
	{create, "", "services", condition.ServicesFail, true},
	{create, "", "namespaces", condition.AdmitFails, true},
}

// retried is how many failures without a success are a client's retries, and not a race that it lost (heuristic).
const retried = 3

// The facts that blocked reads.
var blockers = []collectors.Any{apiserver.Requests, apiserver.PolicyDenials, functions.Policies, functions.Denied}

// verbs are those of the request metrics.
var verbs = map[admissionv1.OperationType][]string{create: {"POST"}, update: {"PUT", "PATCH", "APPLY"}, admissionv1.Delete: {"DELETE"}}

// writes counts the writes to a resource at all API servers that ended with one of the statuses, or classes such as "2".
func writes(p *checks.Pass, op admissionv1.OperationType, resource string, codes ...string) (window, lifetime float64) {
	servers, _ := checks.All(p, apiserver.Requests)
	for _, s := range servers {
		n := s.Value.Sum(func(r apiserver.Row) bool {
			return slices.Contains(verbs[op], r.Verb) && r.InSLO() && strings.TrimSuffix(r.Resource+"/"+r.Subresource, "/") == resource &&
				slices.ContainsFunc(codes, func(c string) bool { return strings.HasPrefix(r.Code, c) })
		})
		window, lifetime = window+n.Window, lifetime+n.Lifetime
	}
	return window, lifetime
}

// rejected says how the writes are rejected after their authorization, and by which policy if that is known. It returns "" if they are not.
func (d duty) rejected(p *checks.Pass) (how, policy string) {
	if ok, _ := writes(p, d.operation, d.resource, "2"); ok > 0 {
		return "", ""
	}
	window, lifetime := writes(p, d.operation, d.resource, "400", "403", "422")
	policies, _ := checks.One(p, functions.Policies)
	servers, _ := checks.All(p, apiserver.PolicyDenials)
	for _, x := range policies {
		denied := func(a collectors.Answer[apiserver.Tally]) bool { return a.Value.By[x.Name].Lifetime > 0 }
		switch which := fmt.Sprintf("ValidatingAdmissionPolicy %s, created %s ago,", x.Name, checks.Span(x.Age)); {
		case !x.Matches(functions.Write{Operation: d.operation, Group: d.group, Resource: d.resource}):
		case x.Total:
			return fmt.Sprintf("%s denies every %s of %s: its expression is false, and it exempts no user or namespace", which, d.operation, d.resource), x.Name
		case !d.shared && lifetime > 0 && slices.ContainsFunc(servers, denied):
			return fmt.Sprintf("%s denies writes to %s (%.0f rejected)", which, d.resource, lifetime), x.Name
		}
	}
	if d.shared || window < retried {
		return "", ""
	}
	return fmt.Sprintf("all %.0f writes to %s in the window were rejected by admission or validation", window, d.resource), ""
}

// blocked reports the first request on a function's path that RBAC denies or admission rejects, and whether there is one.
func blocked(p *checks.Pass, t collectors.Target, failure condition.Kind, by condition.Program) bool {
	denied, _ := checks.One(p, functions.Denied)
	if i := slices.IndexFunc(denied, func(d functions.Duty) bool { return d.Failure == failure }); i >= 0 {
		d := denied[i]
		v := p.Judge(t, deniedStatus(p, d), "%s lacks the RBAC permission to %s", d.User(), d).On(by, "").With(condition.Resource, d.Resource).Blames(condition.RBACDenied)
		if command.Usable(d.User()) {
			v.OnlyRemedy(checks.Remedy{Title: "list what it may do", Command: "kubectl auth can-i --list --as=" + command.Quote(d.User()), Risk: checks.ReadOnly},
				checks.Remedy{Title: "restore the rule in its ClusterRole, or the ClusterRoleBinding", Risk: checks.Disruptive})
		}
		return true
	}
	for _, w := range duties {
		if how, policy := w.rejected(p); how != "" && w.failure == failure {
			p.Judge(t, w.rejectedStatus(p, policy), "%s", how).With(condition.Resource, w.resource).With(condition.Policy, policy)
			return true
		}
	}
	return false
}

// deniedStatus is critical if the scheduler may bind no pod, and none is bound under another identity.
// The other functions are shared among identities, so one denial leaves a part of them working.
func deniedStatus(p *checks.Pass, d functions.Duty) checks.Status {
	bound, _ := writes(p, create, "pods/binding", "2")
	return failing(d.Failure != condition.ScheduleFails || bound > 0)
}

// rejectedStatus is critical if the policy denies, without exception, a write that every new pod needs.
func (d duty) rejectedStatus(p *checks.Pass, policy string) checks.Status {
	policies, _ := checks.One(p, functions.Policies)
	total := slices.ContainsFunc(policies, func(x functions.Policy) bool { return x.Name == policy && x.Total })
	everyPodNeedsIt := d.operation == create && (d.resource == "pods" || d.resource == "pods/binding")
	return failing(!total || !everyPodNeedsIt)
}
