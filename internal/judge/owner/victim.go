package owner

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// isOnlyNotReady reports whether the controller runs, is not Ready, and has no defect of its own. It may then be the victim
// of another problem, and needs no repair.
func (x examined) isOnlyNotReady(cause fault) bool {
	return x.Pod != nil && x.Pod.State == operator.NotReady && cause.defect == NoDefect && !x.isGuess()
}

// deferToNodes puts a finding below the NotReady nodes that have all the pods of its controller. The node lifecycle controller
// marks every pod of such a node as not Ready.
func (x examined) deferToNodes(findings []checks.Finding, effect *checks.Finding, cause fault) {
	if !x.isOnlyNotReady(cause) {
		return
	}
	notReady := func(node string) int {
		return slices.IndexFunc(findings, func(f checks.Finding) bool {
			isAboutNode := f.Target.Name == node || slices.Contains(f.Values(c.Node), node)
			return f.Status.Bad() && f.Observation.Kind == c.NodeNotReady && !f.Observation.Logged && isAboutNode
		})
	}
	if i := notReady(x.Pod.Node); i >= 0 && !slices.ContainsFunc(x.Nodes, func(node string) bool { return notReady(node) < 0 }) {
		diagnose.Explain(&findings[i], effect, "Node "+x.Pod.Node)
	}
}

// deferToOutage puts a finding below the critical fault of the control plane that keeps its controller from renewing one of
// its own Leases. For example, a webhook's pod that is connected to an API server without etcd loses its Lease and its readiness.
func deferToOutage(findings []checks.Finding, problems []diagnose.Problem, effect *checks.Finding, own []c.Ref) {
	isOwnLease := func(f checks.Finding) bool {
		return f.Status.Bad() && f.Observation.Kind == c.LeaseNotRenewed && slices.Contains(own, f.Subject)
	}
	i := slices.IndexFunc(findings, isOwnLease)
	if i < 0 {
		return
	}
	for _, p := range problems {
		isOfControlPlane := slices.Contains([]collectors.Component{collectors.Etcd, collectors.APIServer, collectors.Host}, p.Root.Target.Component)
		explainsLease := slices.ContainsFunc(p.Symptoms, func(s diagnose.Symptom) bool { return isOwnLease(s.Finding) })
		if isOfControlPlane && explainsLease && p.Status() == checks.Critical {
			diagnose.Explain(&findings[i], effect, findings[i].Subject.String())
			return
		}
	}
}

// leasesOf returns the Leases that a pod holds.
func leasesOf(s *collectors.Snapshot, pod operator.Pod) (refs []c.Ref) {
	held, _ := leases.Leases.One(s)
	homes, _ := leases.Where.One(s)
	for _, l := range held.Leases {
		if homes.Of(l).Pod == pod.Namespace+"/"+pod.Name {
			refs = append(refs, c.Ref{Kind: c.RefLease, Namespace: l.Namespace, Name: l.Name})
		}
	}
	return refs
}
