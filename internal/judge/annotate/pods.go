package annotate

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/owner"
	"github.com/ktriage/ktriage/internal/judge/trace"
)

// These values are attached to the findings about pods that do not start.
type (
	// RejectedPods are those that the API server does not admit.
	RejectedPods struct{ Group pending.Group }
	// ControllerPods are those of a finding's controller, for which the scheduler finds no node.
	ControllerPods struct{ Group pending.Group }
	// PendingPods are those that wait because of the root of a problem.
	PendingPods struct {
		Group pending.Group
		// WaitForClaim says that the root is about their claim.
		WaitForClaim bool
	}
	// An Intruder is the one pod that holds the Lease of the scheduler or the controller manager. Its Workload may be nil.
	Intruder struct {
		Pod      *corev1.Pod
		Workload objects.Object
	}
)

// TracePods attaches to findings the pods that they are about, with what the tracer has read of them.
func TracePods(r judge.Result, t *trace.Tracer) judge.Result {
	r.Findings = slices.Clone(r.Findings)
	for i := range r.Findings {
		f := &r.Findings[i]
		traceRejectedPods(f, r.Pending, t)
		traceControllerPods(f, r.Pending, t)
		traceIntruder(f, t.PodsNamed, t.WorkloadOf)
	}
	for _, p := range r.Diagnosis.Problems {
		if root := r.IndexOf(p.Root); root >= 0 {
			tracePendingPods(&r.Findings[root], p, r.Pending, t)
		}
	}
	return r
}

func traceRejectedPods(f *checks.Finding, table pending.Table, t *trace.Tracer) {
	if f.Observation.Kind != condition.PodsRejected || !f.Status.Bad() {
		return
	}
	if group, found := table.Rejected(f.Target.Name); found {
		f.Revise().Attach(RejectedPods{table.Repair(group, t.Advise)})
	}
}

// traceControllerPods leaves out a webhook that rejects the new pods of its own backend, because it must be narrowed first.
func traceControllerPods(f *checks.Finding, table pending.Table, t *trace.Tracer) {
	for _, pod := range checks.Attachments[owner.UnschedulablePod](*f) {
		if group, found := table.Advise(pod.Namespace + "/" + pod.Name); found && !f.Has(condition.BlocksOwnBackend) {
			f.Revise().Attach(ControllerPods{t.Advise(group)})
		}
	}
}

func traceIntruder(f *checks.Finding, podsNamed func(string) []*corev1.Pod, workloadOf func(*corev1.Pod) objects.Object) {
	holders := f.Values(leases.HolderKey)
	if len(holders) != 1 || !f.Status.Bad() || !command.Usable(holders[0]) {
		return
	}
	found := podsNamed(holders[0])
	if len(found) != 1 {
		return
	}
	if kind := pods.OwnerOf(found[0]).Kind; kind == "Deployment" || kind == "StatefulSet" {
		f.Revise().Attach(Intruder{found[0], workloadOf(found[0])})
	}
}

// tracePendingPods attaches the repair for the pods of the first finding whose pods wait for the root itself.
func tracePendingPods(root *checks.Finding, p diagnose.Problem, table pending.Table, t *trace.Tracer) {
	kind := p.Root.Observation.Kind
	isOfClaim := kind == condition.ClaimPending || kind == condition.StorageClassMissing
	isOfEvent := kind == condition.ObjectMissing || kind == condition.ImageUnavailable
	for _, f := range p.Findings() {
		example := cmp.Or(f.Values(pending.ExamplePod)...)
		waitsForRoot := isOfClaim || (f.Check == p.Root.Check && f.Target.Is(p.Root.Target))
		if isOfEvent {
			waitsForRoot = p.Root.Target.Name == example
		}
		if example == "" || !waitsForRoot {
			continue
		}
		group, found := table.Advise(example)
		if !found {
			return
		}
		root.Revise().Attach(PendingPods{Group: table.Repair(group, t.Advise), WaitForClaim: isOfClaim})
		return
	}
}
