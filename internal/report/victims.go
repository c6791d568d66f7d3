package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// victimsOf returns the waiting workloads that the findings of a problem name.
func victimsOf(p diagnose.Problem, all pending.Victims) (victims []pending.Victim) {
	for _, f := range p.Findings() {
		if !f.Status.Bad() {
			continue
		}
		for _, workload := range workloadsIn(f) {
			for _, v := range ofTurn(entriesOf(workload, all), turnOf(f.Observation.Kind)) {
				if !slices.Contains(victims, v) {
					victims = append(victims, v)
				}
			}
		}
	}
	return victims
}

// workloadsIn returns the workloads that a finding names.
func workloadsIn(f checks.Finding) (all []condition.Ref) {
	for _, text := range slices.Concat(f.Values(identity.Workload), f.Values(condition.Owner)) {
		all = append(all, identity.ParseWorkload(text))
	}
	for _, other := range f.Values(identity.OtherWorkload) {
		_, text, _ := strings.Cut(other, " ")
		all = append(all, identity.ParseWorkload(text))
	}
	for _, pod := range f.Values(pending.ExamplePod) {
		all = append(all, identity.ParseWorkload("Pod "+pod))
	}
	if workload, ok := identity.WorkloadOf(f.Subject); ok {
		all = append(all, workload)
	}
	return all
}

// workloadOf leaves the generated part out of a victim's name, so that a replaced pod or Job is the same victim.
func workloadOf(v pending.Victim) condition.Ref {
	kind := cmp.Or(condition.RefKind(v.Kind), condition.RefPod)
	workload, _ := identity.WorkloadOf(condition.Ref{Kind: kind, Namespace: v.Namespace, Name: v.Name})
	return workload
}

func entriesOf(workload condition.Ref, all pending.Victims) (entries []pending.Victim) {
	for _, v := range all.List {
		if v.Namespace == workload.Namespace && workloadOf(v) == workload {
			entries = append(entries, v)
		}
	}
	return entries
}

// turnOf returns the stage at which a condition holds pods up, or "" if it can be any.
func turnOf(kind condition.Kind) pending.Turn {
	switch {
	case kind == condition.PodsUnschedulable:
		return pending.Unschedulable
	case kind == condition.PodsRejected, trait.Has(kind, trait.Rejects):
		return pending.NotCreated
	}
	return ""
}

// ofTurn narrows the entries of one workload to a stage, if it has pods there.
func ofTurn(entries []pending.Victim, turn pending.Turn) []pending.Victim {
	own := slices.DeleteFunc(slices.Clone(entries), func(v pending.Victim) bool { return v.Turn != turn })
	if len(own) == 0 {
		return entries
	}
	return own
}

// storedVictims returns those of a problem. The reports of release ad59c553 have only its parts.
func (r *Report) storedVictims(p Problem) []pending.Victim {
	if len(p.Victims) > 0 || r.Victims.IsComplete || len(r.Victims.List) > 0 {
		return p.Victims
	}
	var victims []pending.Victim
	for _, part := range p.AllParts() {
		if owner := part.Owner; owner.Kind == identity.KindWorkload {
			victims = append(victims, pending.Victim{Workload: pending.Workload{Kind: string(owner.Kind), Namespace: owner.Namespace, Name: owner.Name}})
		}
	}
	return victims
}

// For returns the basis of some parts of its problem. If those are workloads, the other victims do not belong to it.
func (b Basis) For(parts []Identity) Basis {
	if len(parts) == 0 || parts[0].Owner.Kind != identity.KindWorkload {
		return b
	}
	isOther := func(v pending.Victim) bool {
		return !slices.ContainsFunc(parts, func(part Identity) bool { return part.Owner == workloadOf(v) })
	}
	b.Victims = slices.DeleteFunc(slices.Clone(b.Victims), isOther)
	return b
}

// StoppedFunctions returns the functions that fail altogether because of a problem. If there are any, it is an outage.
func (r *Report) StoppedFunctions(p Problem) (stopped []function.Function) {
	for _, f := range r.Functions {
		if f.State == function.Fails && f.Name != function.Redundancy && p.Impairs(f) {
			stopped = append(stopped, f.Name)
		}
	}
	return stopped
}

// Progress says what has become of the victims of an earlier problem.
type Progress struct {
	// Moved have no waiting pod any longer. Starting have got a node, whose kubelet reports no error.
	Moved, Starting []pending.Victim
	// Waiting have the same obstacle, or have not got past the stage at which it was. Blocked have another one.
	Waiting, Blocked []pending.Victim
	// Unseen are missing from a list that is not complete.
	Unseen []pending.Victim
}

// ProgressOf looks for the victims of an earlier problem among the report's.
func (r *Report) ProgressOf(victims []pending.Victim) (p Progress) {
	for _, was := range victims {
		now := entriesOf(workloadOf(was), r.Victims)
		stillWaits := func(v pending.Victim) bool {
			if v.Obstacle == "" {
				return !hasNode(v) || hasNode(was)
			}
			return v.Obstacle == was.Obstacle
		}
		switch {
		case slices.ContainsFunc(now, stillWaits):
			p.Waiting = append(p.Waiting, was)
		case slices.ContainsFunc(now, func(v pending.Victim) bool { return v.Obstacle != "" }):
			p.Blocked = append(p.Blocked, was)
		case len(now) > 0:
			p.Starting = append(p.Starting, was)
		case r.Victims.IsComplete:
			p.Moved = append(p.Moved, was)
		default:
			p.Unseen = append(p.Unseen, was)
		}
	}
	return p
}

func hasNode(v pending.Victim) bool {
	return v.Turn == pending.Starting || v.Turn == pending.NotStarted
}

// IsBlocked reports whether other faults hold up all victims. One that is left among others is a problem of its own,
// such as a pod that needs a GPU after its node was uncordoned.
func (p Progress) IsBlocked() bool {
	return len(p.Blocked) > 0 && len(p.Moved)+len(p.Starting)+len(p.Waiting) == 0
}

// WaitsAgain returns the young work that takes the place of a finding, or nil. For example, a wrong change to a
// Deployment replaces its stuck rollout with one that is only seconds old.
func (r *Report) WaitsAgain(x Reading) *Young {
	for i, work := range r.Young {
		if work.Check == x.Check && work.Target.Is(x.Target) && work.Subject.Namespace == x.Namespace {
			return &r.Young[i]
		}
	}
	return nil
}

// HoldsUp reports whether the workload of a victim is among the problem's.
func (p Problem) HoldsUp(v pending.Victim) bool {
	return len(entriesOf(workloadOf(v), pending.Victims{List: p.Victims})) > 0
}
