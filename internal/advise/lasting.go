package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/function"
)

// withLastingRepairs replaces each repair that an owner would revert with two: the change of the source, and the edit after
// a pause of the owner. The source comes first, except in an outage. If no pause would hold, the second is the edit alone.
func (p planner) withLastingRepairs(steps, options []advice.Step) []advice.Step {
	if !slices.ContainsFunc(steps, p.needsSource) {
		return steps
	}
	before, repairs, after := splitRepairs(steps)
	var choices [][]advice.Step
	for _, repair := range repairs {
		if !slices.ContainsFunc(repair, p.needsSource) {
			choices = append(choices, repair)
			continue
		}
		removal, isRemoval := p.removalInPlaceOf(repair[0], options)
		source, place := p.atSource(repair), len(choices)
		if isRemoval { // it also comes before the step that restores the backend by hand
			source, place = p.atSource([]advice.Step{removal}), 0
		}
		inCluster, isPaused := p.withPauses(repair)
		if isPaused && p.isOutage() {
			choices = slices.Insert(choices, place, inCluster, source)
		} else {
			choices = append(slices.Insert(choices, place, source), inCluster)
		}
	}
	for i, choice := range choices {
		choice[0].Alternative = i > 0
	}
	return slices.Concat(before, slices.Concat(choices...), after)
}

// splitRepairs returns the repairs among some steps, and the other steps before and after the first.
func splitRepairs(steps []advice.Step) (before []advice.Step, repairs [][]advice.Step, after []advice.Step) {
	for _, s := range steps {
		switch last := len(repairs) - 1; {
		case s.Then && last >= 0:
			repairs[last] = append(repairs[last], s)
		case isRepair(s):
			repairs = append(repairs, []advice.Step{s})
		case last < 0:
			before = append(before, s)
		default:
			after = append(after, s)
		}
	}
	return before, repairs, after
}

func (p planner) needsSource(s advice.Step) bool {
	_, chain := p.ownersOf(s)
	return chain.NeedsSource()
}

// isOutage reports whether the problem is critical, and stops a function of the cluster.
func (p planner) isOutage() bool {
	findings := p.problem.Findings()
	isOfProblem := func(sign function.Sign) bool {
		isSign := func(f checks.Finding) bool { return f.Check == sign.Check && f.Target.Is(sign.Target) }
		return sign.State.Bad() && slices.ContainsFunc(findings, isSign)
	}
	return p.problem.Status() == checks.Critical && slices.ContainsFunc(p.run.Functions, func(f function.Status) bool {
		return f.State == function.Fails && f.Name != function.Redundancy && slices.ContainsFunc(f.Evidence, isOfProblem)
	})
}

// removalInPlaceOf returns the deletion of a webhook configuration that a step only bypasses, if its backend is neither
// in the cluster nor in the owner's source. A bypass would not correct that source.
func (p planner) removalInPlaceOf(s advice.Step, options []advice.Step) (advice.Step, bool) {
	e, chain := p.ownersOf(s)
	backends, _ := webhooks.Backends.One(p.subject.Snapshot)       // without them, no Service is known to be missing
	uninstalled, _ := webhooks.Uninstalled.One(p.subject.Snapshot) // without it, any backend may come back
	services := p.subject.Finding.Values(condition.Service)
	mayExist := func(id string) bool {
		backend, isKnown := backends[id]
		return !isKnown || backend.Exists || (chain.Backend == ownerchain.Elsewhere && !slices.Contains(uninstalled, id))
	}
	isBypass := chain.Fate.Outcome == ownerchain.Reverted && chain.Backend != ownerchain.InSource && slices.ContainsFunc(e.Changes, bypassesWebhook)
	if !isBypass || len(services) == 0 || slices.ContainsFunc(services, mayExist) {
		return advice.Step{}, false
	}
	for _, option := range options {
		if _, deletes := deletedObject(option); deletes && option.EditsSameObject(s) {
			option.Then = false
			return p.withOwner(option), true
		}
	}
	return advice.Step{}, false
}

// atSource returns a repair in which the operator makes the edits that would not last in the sources of their objects.
func (p planner) atSource(repair []advice.Step) (steps []advice.Step) {
	for _, s := range repair {
		e, chain := p.ownersOf(s)
		if !chain.NeedsSource() {
			if !edit.OnlyHastens(s.Action) {
				steps = append(steps, s)
			}
			continue
		}
		chain.NoPause = "" // the other choice says that
		steps = append(steps, advice.Step{
			What: "change the source to " + s.What, Role: s.Role, Risk: s.Risk, Needs: s.Needs, Then: s.Then,
			Cost: effect.Cost{GivesUp: s.Cost.GivesUp}, Source: chain.Note(e), Grounds: s.Grounds,
		})
		if _, deletes := deletedObject(s); deletes { // the owner may not prune, or the object may make its sync fail
			s.What, s.Then, s.Needs = "delete the object if it is still there after the next sync", true, nil
			s.Source, s.Reverts, s.Cost.GivesUp = "", "", ""
			steps = append(steps, s)
		}
	}
	return steps
}

// withPauses returns a repair with the pauses that make its edits last. If one edit cannot be protected, it returns the repair as it is.
func (p planner) withPauses(repair []advice.Step) (_ []advice.Step, isPaused bool) {
	var steps []advice.Step
	for _, s := range repair {
		e, chain := p.ownersOf(s)
		if !chain.NeedsSource() {
			steps = append(steps, s)
			continue
		}
		if len(chain.Pauses) == 0 || !s.CanBePasted() {
			return repair, false
		}
		for _, pause := range chain.Pauses {
			step, applies := p.pauseStep(pause)
			if !applies {
				return repair, false
			}
			if !slices.ContainsFunc(steps, step.IsSameAs) {
				step.Then, step.Needs, step.Grounds = s.Then, s.Needs, s.Grounds
				s.Then, s.Needs, s.Alternative = true, nil, false
				steps = append(steps, step)
			}
		}
		s.Source, s.Reverts = chain.WhilePaused().Note(e), chain.WhilePaused().Warning()
		steps = append(steps, s)
	}
	return steps, true
}

func (p planner) pauseStep(pause ownerchain.Pause) (advice.Step, bool) {
	step, applies := p.subject.Step(checks.Remedy{
		Title: pause.Title + "; lifting this pause brings the fault back unless the source is corrected", Action: pause.Edit(),
		Risk: checks.Disruptive, Cost: effect.Cost{Undo: effect.Journal, GivesUp: pause.GivesUp + ", until you lift the pause"},
	})
	step.Lift = p.liftCommands(pause)
	return step, applies && len(step.Lift) > 0
}

func (p planner) liftCommands(pauses ...ownerchain.Pause) (commands []string) {
	for _, pause := range pauses {
		for _, lift := range pause.LiftingEdits() {
			if step, applies := p.subject.Step(checks.Remedy{Action: lift, Risk: checks.Disruptive}); applies {
				commands = append(commands, step.Line.Text)
			}
		}
	}
	return commands
}
