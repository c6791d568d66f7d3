package judge

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// extendReach fails a function whose work has stopped behind something that all of that work passes through, however few victims
// there are yet. For example, one node that lacks kube-proxy impairs Services, but they fail if kube-proxy's ConfigMap is missing.
func (j Judge) extendReach(r Result) Result {
	r.Findings = slices.Clone(r.Findings)
	var present []*checks.Finding // a message that later success has overruled is in no problem
	for _, p := range r.Diagnosis.Problems {
		if p.Root.Observation.Over() || r.isOnStandbys(p) {
			continue
		}
		for _, sign := range p.Findings() {
			if i := r.IndexOf(sign); i >= 0 {
				present = append(present, &r.Findings[i])
			}
		}
		if root := r.IndexOf(p.Root); root >= 0 && p.Status() != checks.Critical {
			if f, isStopped := r.stoppedByExits(p); isStopped {
				stop(&r.Findings[root], f)
			}
			r.gradeLostEndpoint(&r.Findings[root])
		}
		for _, f := range function.All {
			isGate := func(cause checks.Finding) bool { return cause.Has(identity.OfDefaultRBAC) && r.isGateOf(cause, f) }
			if !r.isGateOf(p.Root, f) && !slices.ContainsFunc(p.Siblings, isGate) {
				continue
			}
			for _, sign := range p.Findings() {
				if i := r.IndexOf(sign); i >= 0 && showsStoppedWork(r.Findings[i], f) {
					stop(&r.Findings[i], f)
				}
			}
		}
	}
	if !j.OneOfSeveral { // another viewpoint may have seen a pod start since
		nodes, _ := cluster.NodeSummary.One(r.Snapshot)
		stopOnAllNodes(present, nodes, r.Snapshot.At)
	}
	return r
}

func stop(sign *checks.Finding, f function.Function) {
	sign.Marks = slices.Concat(sign.Marks, []string{string(f.Stopped()), string(c.ClusterWide)})
	revise.Grade(sign, checks.Critical, "all work of this kind depends on its cause")
}

// isGateOf reports whether a cause lies in something that all work of a function passes through: an object or a setting that serves
// the function everywhere, or the one elected instance that does the work.
func (r Result) isGateOf(cause checks.Finding, f function.Function) bool {
	programs, _ := diagnose.Locate(cause)
	if setting, isSetting := setup.SuspectOf(cause); isSetting {
		return slices.Contains(setting.Serves, f.Failure()) && (setting.Object != "" || r.isOnEveryInstance(cause))
	}
	o := cause.Observation
	isItsLeader := len(programs) == 1 && isElected(programs[0]) && slices.Contains(trait.Programs(f.Failure()), programs[0])
	isKnownFault := !o.Logged && trait.ClassOf(o.Kind) == trait.Specific
	onlyDelays := diagnose.IsDelay(o.Kind) || o.Kind == c.ClientThrottled
	return isItsLeader && isKnownFault && !onlyDelays && f != function.Redundancy
}

func isElected(p c.Program) bool { return electedFunctions[p] != "" }

// isOnStandbys reports whether a problem's cause lies only in instances that wait for the Lease, while another one holds and renews it.
func (r Result) isOnStandbys(p diagnose.Problem) bool {
	programs, _ := diagnose.Locate(p.Root)
	// Replicas share their identity and their API, so the leader also has a fault such as a missing permission.
	isOfOneInstance := trait.Has(p.Root.Observation.Kind, trait.PerProgram|trait.Local|trait.InManifest)
	if len(programs) != 1 || !isElected(programs[0]) || !isOfOneInstance {
		return false
	}
	leader := r.nodeOfLeader(programs[0])
	mayBeOnLeader := func(cause checks.Finding) bool {
		_, node := diagnose.Locate(cause)
		nodes := cause.Values(c.Node)
		return node == leader || slices.Contains(nodes, leader) || (node == "" && len(nodes) == 0)
	}
	return leader != "" && !mayBeOnLeader(p.Root) && !slices.ContainsFunc(p.Siblings, mayBeOnLeader)
}

// nodeOfLeader returns the node of the instance that renews a program's Lease, or "" if no known instance does.
func (r Result) nodeOfLeader(program c.Program) string {
	for _, view := range r.Viewpoints() {
		held, _ := leases.Leases.One(view)
		lease, ok := held.Of(string(program))
		if !ok || !lease.Fresh(held.At) {
			continue
		}
		for _, i := range r.Entities().Of(cluster.Role(program).Component()) {
			if i.Node == lease.Host() {
				return i.Node
			}
		}
	}
	return ""
}

// isOnEveryInstance reports whether a setting is on all instances of its program. Of an elected program, only the leader counts.
// Of the kubelets and runtimes, only those count whose node takes ordinary pods.
func (r Result) isOnEveryInstance(setting checks.Finding) bool {
	programs, _ := diagnose.Locate(setting)
	if len(programs) != 1 {
		return false
	}
	instances := len(r.Entities().Of(cluster.Role(programs[0]).Component()))
	switch programs[0] {
	case c.Scheduler, c.Controllers:
		return true
	case c.Kubelet, c.Runtime:
		nodes, _ := cluster.NodeSummary.One(r.Snapshot)
		return areAllSchedulable(r.nodesWith(setting), nodes)
	}
	return instances > 0 && len(r.nodesWith(setting)) >= instances
}

// nodesWith returns the nodes that have a setting.
func (r Result) nodesWith(setting checks.Finding) (nodes []string) {
	for _, f := range append(setup.OnOtherNodes(setting, r.Findings), setting) {
		if listed := f.Values(c.Node); len(listed) > 0 {
			nodes = append(nodes, listed...)
		} else {
			_, node := diagnose.Locate(f)
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// stoppedWork are the conditions of work that waits for a component.
var stoppedWork = []c.Kind{c.NotReconciled, c.ControllersLagging, c.PodsNotScheduled}

// failedSandboxes are the conditions of a node that fails to create the sandboxes of pods.
var failedSandboxes = []c.Kind{c.CNINotReady, c.CNIFailing, c.RuntimeMisconfigured}

// showsStoppedWork reports whether a finding measures work of a function that is not done, as opposed to slow or partly failing work.
func showsStoppedWork(sign checks.Finding, f function.Function) bool {
	o := sign.Observation
	if f == function.StartPods && slices.Contains(failedSandboxes, o.Kind) { // the kubelet logs each attempt
		return sign.Status == checks.Warning && !o.Over()
	}
	_, isDelay := sign.Measured(c.Latency)
	isMeasuredWarning := sign.Status == checks.Warning && !o.Logged && !o.Over()
	if !isMeasuredWarning || isDelay || sign.Has(function.InPart) || f == function.Redundancy {
		return false
	}
	programs, _ := diagnose.Locate(sign)
	switch o.Kind {
	case f.Failure():
		return len(sign.Values(c.Resource)) == 0 // the check knows which rejected requests stop all work
	case c.ConfigChanged:
		return function.Subject{Finding: sign}.Shows(f).Bad() // it refers to something that does not exist
	case c.PodsRejected:
		return f == function.Admit
	case c.RBACDenied:
		isWholeProgram := sign.Has(c.Most) || len(sign.Values(c.FlagName)) > 0
		return isWholeProgram && function.Subject{Finding: sign, Programs: programs}.Shows(f).Bad()
	}
	return slices.Contains(stoppedWork, o.Kind) && trait.BearingOf(o.Kind, f.Failure()) == trait.Stops
}
