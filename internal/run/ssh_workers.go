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

// maxWitnesses is how many workers without a symptom are visited at first. A broken CNI file shows only where a pod is started.
const maxWitnesses = 3

// A nodeFault is what a check reports on a node, whichever node that is.
type nodeFault struct {
	check checks.ID
	kind  condition.Kind
}

func faultOf(f checks.Finding) nodeFault { return nodeFault{f.Check, f.Observation.Kind} }

// withWorkers returns the diagnosis with all nodes, after it has visited the workers that may share a fault.
func (t *tour) withWorkers(ctx context.Context, env *Env, spec Spec, own Result) (Result, []nodeCapture) {
	nodes := t.finish(ctx, env, own)
	result := spec.withNodes(ctx, own, nodes)
	faults := t.faultsOfWorkers(result.Diagnosis)
	if len(faults) == 0 || len(t.unvisitedWorkers()) == 0 || ctx.Err() != nil {
		return result, nodes
	}
	suspects := t.suspects(result.Diagnosis, own.Snapshot.At)
	var witnesses, broken []string
	for _, name := range t.unvisitedWorkers() {
		if t.listed[name].ready && !slices.Contains(suspects, name) {
			witnesses = append(witnesses, name)
		} else {
			broken = append(broken, name)
		}
	}
	hasFault := func(n nodeCapture) bool {
		findings := spec.evaluateNode(ctx, n, own.Snapshot).Findings
		return slices.ContainsFunc(findings, func(f checks.Finding) bool { return f.Status != checks.OK && f.Gap == nil && faults[faultOf(f)] })
	}
	var reached []nodeCapture
	for attempt := 0; attempt < 2 && len(reached) < maxWitnesses; attempt++ { // a worker that is not reached shows nothing
		sample := spread(slices.DeleteFunc(slices.Clone(witnesses), func(name string) bool { return t.tried[name] }), maxWitnesses-len(reached))
		t.glanceAt(ctx, slices.Concat(sample, broken))
		broken = nil
		reached = slices.DeleteFunc(t.members(ctx, env, own), func(n nodeCapture) bool { return n.rec == nil || !slices.Contains(witnesses, n.Name) })
	}
	if slices.ContainsFunc(reached, hasFault) {
		t.glanceAt(ctx, t.unvisitedWorkers())
	}
	nodes = t.members(ctx, env, own)
	return spec.withNodes(ctx, own, nodes), nodes
}

// faultsOfWorkers returns the causes that were found on workers. A finding without a symptom, such as a disk that fills, is none.
func (t *tour) faultsOfWorkers(d diagnose.Diagnosis) map[nodeFault]bool {
	faults := map[nodeFault]bool{}
	for _, p := range d.Problems {
		if p.Confidence == diagnose.Risk || len(p.Symptoms) == 0 {
			continue
		}
		for _, f := range append([]checks.Finding{p.Root}, p.Siblings...) {
			if t.isWorker(f.Viewpoint) {
				faults[faultOf(f)] = true
			}
		}
	}
	return faults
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
