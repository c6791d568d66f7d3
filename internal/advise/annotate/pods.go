package annotate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/owner"
	"github.com/ktriage/ktriage/internal/judge/trace"
	"github.com/ktriage/ktriage/internal/model/identity"
	"github.com/ktriage/ktriage/internal/scheduling/pending"
)

// WithPodSteps gives the findings about Pending and rejected pods the steps that ktriage pending has for those pods.
func WithPodSteps(r judge.Result, t *trace.Tracer) judge.Result {
	r.Findings = slices.Clone(r.Findings)
	for i := range r.Findings {
		addStepsForRejectedPods(&r.Findings[i], r.Pending, t)
		addStepsForControllerPod(&r.Findings[i], r.Pending, t)
		addStepForIntruder(&r.Findings[i], t.PodsNamed, t.WorkloadOf)
	}
	for _, p := range r.Diagnosis.Problems {
		if root := r.IndexOf(p.Root); root >= 0 {
			setStepsForExamplePod(&r.Findings[root], p, r.Pending, t)
		}
	}
	return r
}

func addStepsForRejectedPods(f *checks.Finding, table pending.Table, t *trace.Tracer) {
	if f.Observation.Kind != condition.PodsRejected || !f.Status.Bad() {
		return
	}
	group, found := table.Rejected(f.Target.Name)
	if !found {
		return
	}
	if repairs := slices.DeleteFunc(redact.Value(adviseAll(group, table, t).Admit()), isRedacted); len(repairs) > 0 {
		// The check's own steps only look for what these repair.
		setRemedies(f, f.Remedies, repairs)
	}
}

// addStepsForControllerPod puts the edit first that gets a controller's pod scheduled. A webhook that rejects the new pods of
// its own backend keeps its steps, because it must be narrowed before that.
func addStepsForControllerPod(f *checks.Finding, table pending.Table, t *trace.Tracer) {
	for _, pod := range f.Values(owner.UnschedulablePod) {
		takeMark(f, owner.UnschedulablePod.Mark(pod))
		group, found := table.Advise(pod)
		if !found || f.Has(condition.BlocksOwnBackend) {
			continue
		}
		steps := redact.Value(t.Advise(group).Steps())
		if len(steps) > 0 && steps[0].Action != nil && !slices.ContainsFunc(steps, isRedacted) {
			f.Remedies = withBackendRemedies(*f, steps, nil)
		}
	}
}

func setStepsForExamplePod(root *checks.Finding, p diagnose.Problem, table pending.Table, t *trace.Tracer) {
	findings := p.Findings()
	i := slices.IndexFunc(findings, func(f checks.Finding) bool { return lendsSteps(f, p.Root) })
	if i < 0 {
		return
	}
	group, found := table.Advise(findings[i].Values(pending.ExamplePod)[0])
	if !found {
		return
	}
	var steps []checks.Remedy
	replacesOwn := false
	if findings[i].Has(identity.OfNodes) {
		steps, replacesOwn = group.Reopening()
	}
	if !replacesOwn {
		steps = adviseAll(group, table, t).Steps()
	}
	steps = redact.Value(steps)
	repairsByCommand := func(r checks.Remedy) bool {
		return r.Role.Or(r.Risk) == checks.Repair && (r.Action != nil || r.Command != "")
	}
	if isOfClaim(p.Root) && p.Root.Observation.Logged && !slices.ContainsFunc(steps, repairsByCommand) {
		return // the catalogue's advice is the more exact
	}
	if len(steps) > 0 && !slices.ContainsFunc(steps, isRedacted) {
		setRemedies(root, steps)
	}
}

// adviseAll returns a group with its changes. If the first repairs one workload, it covers the others with that cause too.
func adviseAll(group pending.Group, table pending.Table, t *trace.Tracer) pending.Group {
	group = t.Advise(group)
	if group.EditsOnlyItsWorkload() {
		for _, peer := range table.Peers(group) {
			group = group.Cover(t.Advise(peer))
		}
	}
	return group
}

// isRedacted reports whether a remedy would write a stand-in to the cluster.
func isRedacted(r checks.Remedy) bool {
	return redact.HasStandIn(r.Command) || (r.Action != nil && slices.ContainsFunc(r.Action.Args(), redact.HasStandIn))
}

// lendsSteps reports whether the steps for f's example pod repair the root of its problem.
func lendsSteps(f, root checks.Finding) bool {
	example := f.Values(pending.ExamplePod)
	switch kind := root.Observation.Kind; {
	case len(example) == 0:
		return false
	case kind == condition.ObjectMissing, kind == condition.ImageUnavailable: // an Event of that pod
		return root.Target.Name == example[0]
	case isOfClaim(root):
		return true
	}
	return f.Check == root.Check && f.Target.Is(root.Target)
}

func isOfClaim(f checks.Finding) bool {
	return f.Observation.Kind == condition.ClaimPending || f.Observation.Kind == condition.StorageClassMissing
}
