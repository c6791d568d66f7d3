package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/workload"
)

// A Scope is the namespace or the workload that a report answers for.
type Scope struct {
	Namespace string `json:"namespace,omitempty"`
	// Workload is set by doctor KIND/NAME. The report's problems and status are then only those of that workload.
	Workload *workload.State `json:"workload,omitempty"`
	// Gap says why the workload could not be read.
	Gap *collectors.Gap `json:"gap,omitempty"`
	// Others counts the problems that do not concern it, and OthersStatus is the worst of them.
	Others       int           `json:"others"`
	OthersStatus checks.Status `json:"othersStatus"`
}

// PutFirst moves the problems of a namespace to the front. One that stops the whole cluster is a problem of every namespace.
func (r *Report) PutFirst(namespace string) {
	own, others := r.divide(func(p Problem) bool { return p.isIn(namespace) || p.Impact.Compare(impact.Blocking) <= 0 })
	r.Problems, r.Scope = append(own, others...), scopeBeside(others)
	r.Scope.Namespace = namespace
}

// NarrowTo keeps only the problems that a workload has. If it has none and is not settled, it keeps those that can hold it up.
func (r *Report) NarrowTo(w workload.State, gap *collectors.Gap) {
	own, others := r.divide(func(p Problem) bool { return p.isOf(w.Ref) || r.breaksService(p, w.Ref) || r.stopsKind(p, w.Ref) })
	if len(own) == 0 && !w.Settled && (gap == nil || w.Kind.IsWorkload()) {
		own, others = r.divide(func(p Problem) bool { return r.mayHoldUp(p, w.Namespace) })
	}
	r.Problems, r.Scope = own, scopeBeside(others)
	r.Scope.Namespace, r.Scope.Workload, r.Scope.Gap = w.Namespace, &w, gap
	r.Ended, r.Waiting = nil, slices.DeleteFunc(slices.Clone(r.Waiting), func(x Waiting) bool { return x.Of != w.Ref.String() })
	r.Young = slices.DeleteFunc(slices.Clone(r.Young), func(y Young) bool { return !isWorkload(y.Subject, w.Ref) })
	switch {
	case len(own) > 0:
		r.Status = worstOf(own)
	case gap != nil:
		r.Status = checks.Unknown
	case w.Settled:
		r.Status = checks.OK
	default:
		r.Status = checks.Warning
	}
}

func (r *Report) divide(isOwn func(Problem) bool) (own, others []Problem) {
	own = []Problem{}
	for _, p := range r.Problems {
		if isOwn(p) {
			own = append(own, p)
		} else {
			others = append(others, p)
		}
	}
	return own, others
}

func scopeBeside(others []Problem) *Scope {
	return &Scope{Others: len(others), OthersStatus: worstOf(others)}
}

func worstOf(problems []Problem) checks.Status {
	worst := checks.OK
	for _, p := range problems {
		if p.Status.Severity() > worst.Severity() {
			worst = p.Status
		}
	}
	return worst
}

// things returns what has the problem's cause or one of its symptoms.
func (p Problem) things() []condition.Ref {
	all := []condition.Ref{p.Subject}
	for _, s := range p.Symptoms {
		all = append(all, s.Subject)
	}
	for _, part := range slices.Concat(p.AllParts(), p.Effects) {
		all = append(all, part.Owner)
	}
	return all
}

func (p Problem) isIn(namespace string) bool {
	return p.Affected.Namespace == namespace || slices.ContainsFunc(p.things(), func(thing condition.Ref) bool {
		return thing.Namespace == namespace || (thing.Kind == identity.KindNamespace && thing.Name == namespace)
	})
}

func (p Problem) isOf(w workload.Ref) bool {
	if w.Kind == workload.Node {
		return p.isOfNode(w.Name)
	}
	return slices.ContainsFunc(p.things(), func(thing condition.Ref) bool {
		// By convention, a workload's ConfigMap, Service and ServiceAccount have its name.
		return isWorkload(thing, w) || (thing.Name == w.Name && thing.Namespace == w.Namespace && w.Namespace != "")
	})
}

// isOfNode reports whether a problem's cause is on a node, or whether it affects that Node or is repaired there.
// A program that only reports the trouble of others does not count.
func (p Problem) isOfNode(name string) bool {
	isNode := func(thing condition.Ref) bool { return thing.Kind == condition.RefNode && thing.Name == name }
	editsNode := func(fix command.Fix) bool {
		switch e := fix.Action.(type) {
		case *edit.Object:
			return e.Resource == "node" && e.Name == name
		case *edit.Nodes:
			return slices.Contains(e.Names, name)
		}
		return false
	}
	return p.Subject.Node == name || slices.ContainsFunc(p.things(), isNode) ||
		slices.ContainsFunc(p.Steps(), func(step Remedy) bool { return slices.ContainsFunc(step.Fixes, editsNode) })
}

// breaksService reports whether a workload is the add-on behind a function that a problem impairs. Its pods can be ready all the same.
func (r *Report) breaksService(p Problem, w workload.Ref) bool {
	addOns := map[function.Function][]string{function.DNS: {"coredns", "kube-dns"}, function.Services: {"kube-proxy"}}
	isNamed := func(name string) bool { return strings.Contains(w.Name, name) }
	return w.Namespace == "kube-system" && slices.ContainsFunc(r.Functions, func(f function.Status) bool {
		return slices.ContainsFunc(addOns[f.Name], isNamed) && p.Impairs(f)
	})
}

// stopsKind reports whether a problem impairs what any Service needs, or a function on a Node.
func (r *Report) stopsKind(p Problem, w workload.Ref) bool {
	failsThere := func(n function.NodeStatus) bool { return n.Node == w.Name && n.State.Bad() }
	return slices.ContainsFunc(r.Functions, func(f function.Status) bool {
		isOfService := w.Kind == workload.Service && (f.Name == function.Services || f.Name == function.DNS)
		return (isOfService || (w.Kind == workload.Node && slices.ContainsFunc(f.Nodes, failsThere))) && p.Impairs(f)
	})
}

// isWorkload reports whether a thing is a workload, or one of the objects that it has generated.
func isWorkload(thing condition.Ref, w workload.Ref) bool {
	owner, ok := identity.WorkloadOf(thing)
	wanted, _ := identity.WorkloadOf(condition.Ref{Kind: condition.RefKind(w.Kind), Name: w.Name})
	return ok && w.Kind.IsWorkload() && owner.Name == wanted.Name && (w.Namespace == "" || owner.Namespace == w.Namespace)
}

// podPath has the functions through which a workload gets its pods.
var podPath = []function.Function{function.Read, function.Write, function.Authenticate, function.Admit, function.Reconcile, function.Schedule, function.StartPods}

// mayHoldUp reports whether a problem that does not name a workload can be why it waits.
func (r *Report) mayHoldUp(p Problem, namespace string) bool {
	owner := p.Identity.Owner
	switch {
	case owner.Kind == identity.KindWorkload && owner.Name != "" && p.Impact.Minor():
		return false
	case owner.Kind == identity.KindNamespace:
		return owner.Name == namespace
	case p.Impact.Minor():
		return p.Affected.Pods > 0 && p.isIn(namespace)
	}
	return slices.ContainsFunc(r.Functions, func(f function.Status) bool { return slices.Contains(podPath, f.Name) && p.Impairs(f) })
}
