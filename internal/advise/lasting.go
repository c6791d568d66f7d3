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
func (c Case) withLastingRepairs(chosen ranking, options []advice.Step) []Repair {
	if !chosen.has(c.needsSource) {
		return chosen
	}
	var before, choices, after []Repair
	for _, r := range chosen {
		switch {
		case !r.IsChange() && len(choices) == 0:
			before = append(before, r)
		case !r.IsChange():
			after = append(after, r)
		case !r.Has(c.needsSource):
			choices = append(choices, r)
		default:
			source, place := c.atSource(r), len(choices)
			if removal, isRemoval := c.removalInPlaceOf(r.First(), options); isRemoval {
				source, place = c.atSource(advice.NewRepair(r.Grounds, removal)), 0 // also before restoring the backend by hand
			}
			if inCluster, isPaused := c.withPauses(r); isPaused && c.isOutage() {
				choices = slices.Insert(choices, place, inCluster, source)
			} else {
				choices = append(slices.Insert(choices, place, source), inCluster)
			}
		}
	}
	for i := range choices {
		choices[i].IsAlternative = i > 0
	}
	return slices.Concat(before, choices, after)
}

func (c Case) needsSource(s advice.Step) bool {
	_, chain := c.ownersOf(s)
	return chain.NeedsSource()
}

// isOutage reports whether the problem is critical, and stops a function of the cluster.
func (c Case) isOutage() bool {
	findings := c.problem.Findings()
	isOfProblem := func(sign function.Sign) bool {
		isSign := func(f checks.Finding) bool { return f.Check == sign.Check && f.Target.Is(sign.Target) }
		return sign.State.Bad() && slices.ContainsFunc(findings, isSign)
	}
	return c.problem.Status() == checks.Critical && slices.ContainsFunc(c.run.Functions, func(f function.Status) bool {
		return f.State == function.Fails && f.Name != function.Redundancy && slices.ContainsFunc(f.Evidence, isOfProblem)
	})
}

// removalInPlaceOf returns the deletion of a webhook configuration that a step only bypasses, if its backend is neither
// in the cluster nor in the owner's source. A bypass would not correct that source.
func (c Case) removalInPlaceOf(s advice.Step, options []advice.Step) (advice.Step, bool) {
	e, chain := c.ownersOf(s)
	backends, _ := webhooks.Backends.One(c.subject.Snapshot)       // without them, no Service is known to be missing
	uninstalled, _ := webhooks.Uninstalled.One(c.subject.Snapshot) // without it, any backend may come back
	services := c.subject.Finding.Values(condition.Service)
	mayExist := func(id string) bool {
		backend, isKnown := backends[id]
		return !isKnown || backend.Exists || (chain.Backend == ownerchain.Elsewhere && !slices.Contains(uninstalled, id))
	}
	isBypass := chain.Fate.Outcome == ownerchain.Reverted && chain.Backend != ownerchain.InSource && slices.ContainsFunc(e.Changes, bypassesWebhook)
	if !isBypass || len(services) == 0 || slices.ContainsFunc(services, mayExist) {
		return advice.Step{}, false
	}
	for _, option := range options {
		if deletesObject(option.Action) && option.EditsSameObject(s) {
			return c.withOwner(option), true
		}
	}
	return advice.Step{}, false
}

// atSource returns a repair in which the operator makes the edits that would not last in the sources of their objects.
func (c Case) atSource(r Repair) Repair {
	var steps []advice.Step
	for _, s := range r.Steps {
		e, chain := c.ownersOf(s)
		if !chain.NeedsSource() {
			if !edit.OnlyHastens(s.Action) {
				steps = append(steps, s)
			}
			continue
		}
		chain.NoPause = "" // the other choice says that
		steps = append(steps, advice.Step{
			What: "change the source to " + s.What, Role: s.Role, Risk: s.Risk, Needs: s.Needs,
			Cost: effect.Cost{GivesUp: s.Cost.GivesUp}, Source: chain.Note(e), SourceYAML: chain.YAML(e),
		})
		if deletesObject(s.Action) { // the owner may not prune, or the object may make its sync fail
			s.What, s.Needs = "delete the object if it is still there after the next sync", nil
			s.Source, s.SourceYAML, s.Reverts, s.Cost.GivesUp = "", "", "", ""
			steps = append(steps, s)
		}
	}
	return advice.NewRepair(r.Grounds, steps...)
}

// withPauses returns a repair with the pauses that make its edits last. If one edit cannot be protected, it returns the repair as it is.
func (c Case) withPauses(r Repair) (_ Repair, isPaused bool) {
	var steps []advice.Step
	for _, s := range r.Steps {
		e, chain := c.ownersOf(s)
		if !chain.NeedsSource() {
			steps = append(steps, s)
			continue
		}
		if len(chain.Pauses) == 0 || !s.CanBePasted() {
			return r, false
		}
		for _, pause := range chain.Pauses {
			step, applies := c.pauseStep(pause)
			if !applies {
				return r, false
			}
			if !slices.ContainsFunc(steps, step.IsSameAs) {
				step.Needs, s.Needs = s.Needs, nil
				steps = append(steps, step)
			}
		}
		s.Source, s.Reverts = chain.WhilePaused().Note(e), chain.WhilePaused().Warning()
		steps = append(steps, s)
	}
	return advice.NewRepair(r.Grounds, steps...), true
}

func (c Case) pauseStep(pause ownerchain.Pause) (advice.Step, bool) {
	step, applies := c.subject.Step(checks.Remedy{
		Title: pause.Title + "; lifting this pause brings the fault back unless the source is corrected", Action: pause.Edit(),
		Risk: checks.Disruptive, Cost: effect.Cost{Undo: effect.Journal, GivesUp: pause.GivesUp + ", until you lift the pause"},
	})
	step.Lift = c.liftCommands(pause)
	return step, applies && len(step.Lift) > 0
}

func (c Case) liftCommands(pauses ...ownerchain.Pause) (commands []string) {
	for _, pause := range pauses {
		for _, lift := range pause.LiftingEdits() {
			if step, applies := c.subject.Step(checks.Remedy{Action: lift, Risk: checks.Disruptive}); applies {
				commands = append(commands, step.Line.Text)
			}
		}
	}
	return commands
}
