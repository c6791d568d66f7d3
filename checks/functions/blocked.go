package functions

import (
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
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

// A rejection is how the writes of a duty fail after their authorization.
type rejection struct {
	duty
	policy *functions.Policy // nil if it is not known
	count  float64
}

// rejected reports whether the writes are rejected, and how.
func (d duty) rejected(p *checks.Pass) (rejection, bool) {
	if ok, _ := writes(p, d.operation, d.resource, "2"); ok > 0 {
		return rejection{}, false
	}
	window, lifetime := writes(p, d.operation, d.resource, "400", "403", "422")
	policies, _ := checks.One(p, functions.Policies)
	servers, _ := checks.All(p, apiserver.PolicyDenials)
	for _, x := range policies {
		denied := func(a collectors.Answer[apiserver.Tally]) bool { return a.Value.By[x.Name].Lifetime > 0 }
		switch {
		case !x.Matches(functions.Write{Operation: d.operation, Group: d.group, Resource: d.resource}):
		case x.Total, !d.shared && lifetime > 0 && slices.ContainsFunc(servers, denied):
			return rejection{d, &x, lifetime}, true
		}
	}
	return rejection{d, nil, window}, !d.shared && window >= retried
}

func (r rejection) report(p *checks.Pass, t collectors.Target, s checks.Status) *checks.Verdict {
	var v *checks.Verdict
	switch {
	case r.policy == nil:
		v = p.Judge(t, s, "all %.0f writes to %s during the run were rejected by admission or validation", r.count, r.resource)
	case r.policy.Total:
		v = p.Judge(t, s, "ValidatingAdmissionPolicy %s denies every %s of %s", r.policy.Name, r.operation, r.resource).
			Note(checks.NoteReason, "the policy's expression is the constant false, and no user or namespace is exempt")
	default:
		v = p.Judge(t, s, "ValidatingAdmissionPolicy %s denies writes to %s (%.0f rejected during the run)", r.policy.Name, r.resource, r.count)
	}
	v.About(condition.Ref{Kind: condition.RefResource, Name: r.resource}).With(condition.Resource, r.resource)
	if r.policy != nil {
		v.With(condition.Policy, r.policy.Name).Note(checks.NoteTime, "the policy was created %s ago", checks.Span(r.policy.Age))
	}
	return v
}

// blocked reports the worst request on a function's path that RBAC denies or admission rejects, and whether there is one.
func blocked(p *checks.Pass, t collectors.Target, failure condition.Kind, by condition.Program) bool {
	denied, isDenied := worstDenial(p, failure)
	rejected, isRejected := worstRejection(p, failure)
	switch {
	case isRejected && (!isDenied || rejected.status().Severity() > deniedStatus(p, denied).Severity()):
		rejected.report(p, t, rejected.status())
	case isDenied:
		reportDenial(p, t, denied, by)
	}
	return isDenied || isRejected
}

func worstDenial(p *checks.Pass, failure condition.Kind) (worst functions.Duty, found bool) {
	all, _ := checks.One(p, functions.Denied)
	for _, d := range all {
		if d.Failure == failure && (!found || deniedStatus(p, d).Severity() > deniedStatus(p, worst).Severity()) {
			worst, found = d, true
		}
	}
	return worst, found
}

func reportDenial(p *checks.Pass, t collectors.Target, d functions.Duty, by condition.Program) {
	v := p.Judge(t, deniedStatus(p, d), "%s lacks the RBAC permission to %s", d.User(), d).On(by, "").With(condition.Resource, d.Resource).Blames(condition.RBACDenied).
		With(setup.RefersTo, d.User())
	if command.Usable(d.User()) {
		v.OnlyRemedy(checks.Remedy{Title: "list the permissions of " + d.User(), Command: "kubectl auth can-i --list --as=" + command.Quote(d.User()), Risk: checks.ReadOnly},
			checks.Remedy{Title: "restore the missing rule in the user's ClusterRole, or restore the ClusterRoleBinding", Risk: checks.Disruptive})
	}
}

func worstRejection(p *checks.Pass, failure condition.Kind) (worst rejection, found bool) {
	for _, w := range duties {
		if r, ok := w.rejected(p); ok && w.failure == failure && (!found || r.status().Severity() > worst.status().Severity()) {
			worst, found = r, true
		}
	}
	return worst, found
}

// deniedStatus is critical if all work of some kind needs the denied request. Another identity may have taken that work over, as a
// second scheduler does that binds all pods. Created pods do not show this, because several controllers create their own.
func deniedStatus(p *checks.Pass, d functions.Duty) checks.Status {
	var byOthers float64
	if d.Verb == "create" && d.Resource != "pods" {
		byOthers, _ = writes(p, create, d.Resource, "2")
	}
	return failing(!function.IsGate(d.Verb, d.Resource) || byOthers > 0)
}

// status is critical if the policy denies, without exception, a write that all work of some kind needs.
func (r rejection) status() checks.Status {
	isTotal := r.policy != nil && r.policy.Total
	return failing(!isTotal || !function.IsGate(string(r.operation), r.resource))
}
