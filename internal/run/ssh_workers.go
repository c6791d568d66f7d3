package run

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A tour visits a few workers that look broken. If one has a fault that causes a problem, the tour looks for that fault
// on the other workers, so that one plan repairs them all.

// maxWitnesses is how many Ready workers are visited for a fault that has made each of its workers NotReady. They may have
// its cause and still work, as with a wrong file that their kubelets have not loaded yet.
const maxWitnesses = 3

// withWorkers returns the diagnosis with all nodes, after it has visited the workers that may share a fault.
func (t *tour) withWorkers(ctx context.Context, env *Env, spec Spec, own Result) (Result, []nodeCapture) {
	nodes := t.finish(ctx, env, own)
	result := spec.withNodes(ctx, own, nodes)
	causes := t.causesOnWorkers(result.Diagnosis)
	if len(causes) == 0 || len(t.unvisitedWorkers()) == 0 || ctx.Err() != nil {
		return result, nodes
	}
	// The API does not show where else such a fault is. For example, a broken CNI file shows only where a pod is started.
	isOnReadyWorker := func(f checks.Finding) bool { return t.listed[f.Viewpoint].ready }
	if slices.ContainsFunc(causes, isOnReadyWorker) || t.findsOnWitness(ctx, env, spec, own, causes, result.Diagnosis) {
		t.glanceAt(ctx, t.unvisitedWorkers())
	}
	nodes = t.members(ctx, env, own)
	return spec.withNodes(ctx, own, nodes), nodes
}

// findsOnWitness visits the workers that look broken, and a few others. It reports whether one of those few has a cause too.
func (t *tour) findsOnWitness(ctx context.Context, env *Env, spec Spec, own Result, causes []checks.Finding, d diagnose.Diagnosis) bool {
	suspects := t.suspects(d, own.Snapshot.At)
	var working, broken []string
	for _, name := range t.unvisitedWorkers() {
		if t.listed[name].ready && !slices.Contains(suspects, name) {
			working = append(working, name)
		} else {
			broken = append(broken, name)
		}
	}
	witnesses := spread(working, maxWitnesses)
	t.glanceAt(ctx, slices.Concat(witnesses, broken))
	isCause := func(f checks.Finding) bool {
		isSameFault := func(cause checks.Finding) bool {
			return f.Check == cause.Check && f.Observation.Kind == cause.Observation.Kind
		}
		return f.Status != checks.OK && f.Gap == nil && slices.ContainsFunc(causes, isSameFault)
	}
	return slices.ContainsFunc(t.members(ctx, env, own), func(n nodeCapture) bool {
		return n.rec != nil && slices.Contains(witnesses, n.Name) && slices.ContainsFunc(spec.evaluateNode(ctx, n, own.Snapshot).Findings, isCause)
	})
}

// causesOnWorkers returns the causes that were found on workers. A finding without a symptom, such as a disk that fills, is none.
func (t *tour) causesOnWorkers(d diagnose.Diagnosis) (causes []checks.Finding) {
	for _, p := range d.Problems {
		if p.Confidence == diagnose.Risk || len(p.Symptoms) == 0 {
			continue
		}
		for _, f := range append([]checks.Finding{p.Root}, p.Siblings...) {
			if t.isWorker(f.Viewpoint) {
				causes = append(causes, f)
			}
		}
	}
	return causes
}

func (t *tour) isWorker(name string) bool {
	m, isListed := t.listed[name]
	return isListed && !m.controlPlane
}

func (t *tour) unvisitedWorkers() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.listed)), func(name string) bool { return !t.isWorker(name) || t.tried[name] })
}

// spread picks names at even distances, because the nodes of one pool have similar names.
func spread(names []string, count int) (picked []string) {
	count = min(count, len(names))
	for i := range count {
		picked = append(picked, names[(2*i+1)*len(names)/(2*count)])
	}
	return picked
}

// suspects returns the unvisited nodes that problems name, and then those on which work has begun to wait.
// A confirmed problem counts only if it is one of the node itself, whose repair needs the node's files.
func (t *tour) suspects(d diagnose.Diagnosis, now time.Time) (names []string) {
	var findings []checks.Finding
	for _, p := range d.Problems {
		all := append([]checks.Finding{p.Root}, p.Siblings...)
		switch p.Confidence {
		case diagnose.Risk:
		case diagnose.Confirmed:
			findings = append(findings, slices.DeleteFunc(p.Findings(), isNotOfNode)...)
		default:
			findings = append(findings, all...)
		}
	}
	for _, work := range judge.Young(d, now) {
		if !isNotOfNode(work.Finding) {
			findings = append(findings, work.Finding)
		}
	}
	for _, f := range findings {
		_, node := diagnose.Locate(f)
		for _, name := range append(f.Values(condition.Node), node) {
			if _, isListed := t.listed[name]; isListed && !t.tried[name] && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

func isNotOfNode(f checks.Finding) bool { return f.Target.Component != collectors.Nodes }
