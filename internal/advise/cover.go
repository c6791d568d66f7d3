package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/place"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// cover extends the repairs of the subject to the other targets that have the same problem.
func (p planner) cover(steps []advice.Step) []advice.Step {
	if p.subject.Finding.Has(identity.OfDefaultRBAC) {
		return p.coverDefaultRBAC(steps)
	}
	others := p.otherInstances()
	if slices.ContainsFunc(steps, editsObject) {
		others = p.otherTargets()
	}
	for _, f := range others {
		steps = advice.Cover(p.subject.At, steps, p.stepsOf(f))
	}
	return steps
}

func editsObject(s advice.Step) bool {
	_, ok := s.Action.(*edit.Object)
	return ok
}

// otherInstances returns the findings of the subject's check for the other programs that have the problem.
func (p planner) otherInstances() (others []checks.Finding) {
	subject := p.subject.Finding
	siblings := p.problem.Siblings
	if subject.Has(setup.Shadows) { // each node reports its own file
		siblings = setup.OnOtherNodes(subject, p.run.Findings)
	}
	for _, f := range siblings {
		isCovered := len(siblings) < kube.MaxControlPlane || f.Viewpoint != "" // more than that only if the run has visited their nodes
		if isCovered && f.Check == subject.Check && (f.Status.Bad() || f.Status == subject.Status) {
			others = append(others, f)
		}
	}
	for _, f := range p.run.Findings {
		isListed := func(other checks.Finding) bool { return isSameFinding(f, other) }
		if p.hasSameMistake(f) && !isListed(subject) && !slices.ContainsFunc(siblings, isListed) {
			others = append(others, f)
		}
	}
	return others
}

// hasSameMistake reports whether an instance was given the value that is confirmed as the cause, and fails in the same way.
// Its earlier value may differ, as the server in a kubeconfig does from node to node.
func (p planner) hasSameMistake(f checks.Finding) bool {
	blamed := p.subject.Finding
	if !p.subject.IsConfirmed || f.Check != blamed.Check || blamed.Change == nil || f.Change == nil {
		return false
	}
	return f.Change.New != "" && f.Change.Setting == blamed.Change.Setting && f.Change.New == blamed.Change.New && p.failsAlike(f)
}

// failsAlike reports whether the instance with a change has a present finding that names the change, and that has the cause of one
// of the problem's direct symptoms. A flag can be wrong for one program and right for another, which then fails only as a result.
func (p planner) failsAlike(change checks.Finding) bool {
	instance := place.Of(&change)
	suspect, _ := setup.SuspectOf(change)
	return instance.Node != "" && slices.ContainsFunc(p.run.Findings, func(f checks.Finding) bool {
		at := place.Of(&f)
		isThere := at.Node == instance.Node && slices.Equal(at.Programs, instance.Programs)
		isAlike := func(s diagnose.Symptom) bool {
			return s.Of == 0 && identity.Of(s.Finding).Cause == identity.Of(f).Cause
		}
		isPresent := f.Status.Bad() && !f.Observation.Over() && f.Change == nil
		return isThere && isPresent && setup.MentionsOf(f).Include(suspect) && slices.ContainsFunc(p.problem.Symptoms, isAlike)
	})
}

// coverRevert adds to the revert of one API object the reverts of the others that have the problem.
// An object without one gets an edit that its own check offers.
func (p planner) coverRevert(revert advice.Step) []advice.Step {
	steps := []advice.Step{revert}
	for _, f := range p.otherTargets() {
		others := p.stepsOf(f)
		if recorded, isRecorded := p.recordedRevert(f.Subject); isRecorded {
			if step, applies := p.subject.Step(recorded); applies {
				others = slices.Insert(others, 0, step)
			}
		}
		if !slices.ContainsFunc(others, revert.EditsSameObject) { // otherwise the revert repairs that target too
			steps = advice.Cover(p.subject.At, steps, others)
		}
	}
	return steps
}

// otherTargets returns one finding for each target that has the problem, besides the subject's.
func (p planner) otherTargets() []checks.Finding {
	all := []checks.Finding{p.subject.Finding}
	for _, f := range slices.Concat(p.problem.Siblings, p.otherUsersOfBackend()) {
		hasSameTarget := func(other checks.Finding) bool { return other.Target.Is(f.Target) }
		if !slices.ContainsFunc(all, hasSameTarget) {
			all = append(all, f)
		}
	}
	return all[1:]
}

// otherUsersOfBackend returns the symptoms that have the cause and the backend of the subject. The diagnosis makes
// a webhook configuration a symptom if its own check names no cause.
func (p planner) otherUsersOfBackend() (users []checks.Finding) {
	own := identity.Of(p.subject.Finding)
	if own.Owner.Kind != identity.KindService {
		return nil
	}
	for _, symptom := range p.problem.Symptoms {
		if symptom.Status.Bad() && !symptom.Observation.Logged && identity.Of(symptom.Finding) == own {
			users = append(users, symptom.Finding)
		}
	}
	return users
}

// coverDefaultRBAC makes one repair of those for the roles and bindings of a problem. Most share one step. A default
// that may have been removed on purpose has a step of its own, which follows that one.
func (p planner) coverDefaultRBAC(steps []advice.Step) []advice.Step {
	var repair []advice.Step
	for _, f := range append([]checks.Finding{p.subject.Finding}, p.problem.Siblings...) {
		own := p.stepsOf(f)
		first := slices.IndexFunc(own, isRepair)
		if first >= 0 && own[first].CanBePasted() {
			repair = advice.Add(repair, own[first])
		}
	}
	if len(repair) == 0 || (len(repair) == 1 && !restoresDefaults(repair[0])) {
		return steps
	}
	if shared := slices.IndexFunc(repair, restoresDefaults); shared > 0 {
		repair = slices.Concat(repair[shared:shared+1], repair[:shared], repair[shared+1:])
	}
	for i := range repair {
		repair[i].Then = i > 0
	}
	return append(slices.DeleteFunc(slices.Clone(steps), isRepair), repair...)
}

func restoresDefaults(s advice.Step) bool {
	_, ok := s.Action.(*edit.RBACDefaults)
	return ok
}

// stepsOf returns the steps that a finding's own check offers for it.
func (p planner) stepsOf(f checks.Finding) []advice.Step {
	p.check = p.run.check(f.Check)
	steps, _ := p.stepsOfCheck(p.run.situationOf(f))
	return steps
}
