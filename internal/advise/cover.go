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
func (c Case) cover(repairs ranking) ranking {
	if c.subject.Finding.Has(identity.OfDefaultRBAC) {
		return c.coverDefaultRBAC(repairs)
	}
	others := c.otherInstances()
	if repairs.has(editsObject) {
		others = c.otherTargets()
	}
	for _, f := range others {
		repairs = advice.Cover(c.subject.At, repairs, c.repairsOf(f))
	}
	return repairs
}

func editsObject(s advice.Step) bool {
	_, ok := s.Action.(*edit.Object)
	return ok
}

// otherInstances returns the findings of the subject's check for the other programs that have the problem.
func (c Case) otherInstances() (others []checks.Finding) {
	subject := c.subject.Finding
	siblings := c.problem.Siblings
	if subject.Has(setup.Shadows) { // each node reports its own file
		siblings = setup.OnOtherNodes(subject, c.run.Findings)
	}
	for _, f := range siblings {
		isCovered := len(siblings) < kube.MaxControlPlane || f.Viewpoint != "" // more than that only if the run has visited their nodes
		if isCovered && f.Check == subject.Check && (f.Status.Bad() || f.Status == subject.Status) {
			others = append(others, f)
		}
	}
	for _, f := range c.run.Findings {
		isListed := func(other checks.Finding) bool { return isSameFinding(f, other) }
		if c.hasSameMistake(f) && !isListed(subject) && !slices.ContainsFunc(siblings, isListed) {
			others = append(others, f)
		}
	}
	return others
}

// hasSameMistake reports whether an instance was given the value that is confirmed as the cause, and fails in the same way.
// Its earlier value may differ, as the server in a kubeconfig does from node to node.
func (c Case) hasSameMistake(f checks.Finding) bool {
	blamed := c.subject.Finding
	if !c.subject.IsConfirmed || f.Check != blamed.Check || blamed.Change == nil || f.Change == nil {
		return false
	}
	return f.Change.New != "" && f.Change.Setting == blamed.Change.Setting && f.Change.New == blamed.Change.New && c.failsAlike(f)
}

// failsAlike reports whether the instance with a change has a present finding that names the change, and that has the cause of one
// of the problem's direct symptoms. A flag can be wrong for one program and right for another, which then fails only as a result.
func (c Case) failsAlike(change checks.Finding) bool {
	instance := place.Of(&change)
	suspect, _ := setup.SuspectOf(change)
	return instance.Node != "" && slices.ContainsFunc(c.run.Findings, func(f checks.Finding) bool {
		at := place.Of(&f)
		isThere := at.Node == instance.Node && slices.Equal(at.Programs, instance.Programs)
		isAlike := func(s diagnose.Symptom) bool {
			return s.Of == 0 && identity.Of(s.Finding).Cause == identity.Of(f).Cause
		}
		isPresent := f.Status.Bad() && !f.Observation.Over() && f.Change == nil
		return isThere && isPresent && setup.MentionsOf(f).Include(suspect) && slices.ContainsFunc(c.problem.Symptoms, isAlike)
	})
}

// coverRevert adds to the revert of one API object the reverts of the others that have the problem.
// An object without one gets an edit that its own check offers.
func (c Case) coverRevert(revert ranking) ranking {
	if len(revert) == 0 {
		return nil
	}
	for _, f := range c.otherTargets() {
		others := c.repairsOf(f)
		if recorded, isRecorded := c.recordedRevert(f.Subject); isRecorded {
			others = append(c.propose(advice.Grounds{}, recorded), others...)
		}
		if !others.has(revert[0].First().EditsSameObject) { // otherwise the revert repairs that target too
			revert = advice.Cover(c.subject.At, revert, others)
		}
	}
	return revert
}

// otherTargets returns one finding for each target that has the problem, besides the subject's.
func (c Case) otherTargets() []checks.Finding {
	all := []checks.Finding{c.subject.Finding}
	for _, f := range slices.Concat(c.problem.Siblings, c.otherUsersOfBackend()) {
		hasSameTarget := func(other checks.Finding) bool { return other.Target.Is(f.Target) }
		if !slices.ContainsFunc(all, hasSameTarget) {
			all = append(all, f)
		}
	}
	return all[1:]
}

// otherUsersOfBackend returns the symptoms that have the cause and the backend of the subject. The diagnosis makes
// a webhook configuration a symptom if its own check names no cause.
func (c Case) otherUsersOfBackend() (users []checks.Finding) {
	own := identity.Of(c.subject.Finding)
	if own.Owner.Kind != identity.KindService {
		return nil
	}
	for _, symptom := range c.problem.Symptoms {
		if symptom.Status.Bad() && !symptom.Observation.Logged && identity.Of(symptom.Finding) == own {
			users = append(users, symptom.Finding)
		}
	}
	return users
}

// coverDefaultRBAC makes one repair of those for the roles and bindings of a problem. Most share one step. A default
// that may have been removed on purpose has a step of its own, which follows that one.
func (c Case) coverDefaultRBAC(repairs ranking) ranking {
	var steps []advice.Step
	for _, f := range append([]checks.Finding{c.subject.Finding}, c.problem.Siblings...) {
		if own := c.repairsOf(f); own.hasCommand() {
			steps = advice.Add(steps, own.best())
		}
	}
	if len(steps) == 0 || (len(steps) == 1 && !restoresDefaults(steps[0])) {
		return repairs
	}
	if shared := slices.IndexFunc(steps, restoresDefaults); shared > 0 {
		steps = slices.Concat(steps[shared:shared+1], steps[:shared], steps[shared+1:])
	}
	return append(slices.DeleteFunc(slices.Clone(repairs), Repair.IsChange), advice.NewRepair(advice.Grounds{}, steps...))
}

func restoresDefaults(s advice.Step) bool {
	_, ok := s.Action.(*edit.RBACDefaults)
	return ok
}
