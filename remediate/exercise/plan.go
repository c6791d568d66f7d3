package exercise

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A Plan says how an edit is verified.
type Plan struct {
	// Required must be seen to work. Watched must only not get worse.
	Required, Watched []Name
	// Unseen says what the edit can break and no exercise shows.
	Unseen []string
	// RaisesQuota says that the edit only raises etcd's quota. A NOSPACE alarm outlasts that, and cannot be disarmed
	// before every member has the new quota.
	RaisesQuota bool
}

// For returns the plan for a restart of a program with changed settings.
func For(program host.Role, changes []setup.Change) Plan {
	duties := dutiesOf(program)
	plan := Plan{Watched: duties.watched}
	if program == host.Etcd && len(changes) == 1 && changes[0].Setting == "--quota-backend-bytes" {
		plan.RaisesQuota = !setup.RowOf(condition.Etcd, changes[0]).LowersLimit(changes[0])
	}
	var uncovered, unclassified []string
	for _, change := range changes {
		row := setup.RowOf(condition.Program(program), change)
		isCovered := row.Proof.Covers(change)
		switch {
		case !row.IsClassified():
			unclassified = append(unclassified, change.Setting)
		case !isCovered:
			uncovered = append(uncovered, change.Setting)
		case row.LowersLimit(change):
			plan.Unseen = append(plan.Unseen, fmt.Sprintf("the lower limit of %s cannot be tested under peak load", change.Setting))
		}
		if isCovered {
			plan.Required = append(plan.Required, row.Proof.Exercises...)
		}
		if isCovered && row.Proof.MainJob {
			plan.Required = append(plan.Required, duties.main...)
		}
		if !isCovered || row.LowersLimit(change) {
			plan.Watched = slices.Concat(plan.Watched, duties.main, duties.dependent)
		}
		served, _ := setup.Serves(condition.Program(program), change.Setting)
		for _, function := range served {
			plan.Watched = slices.Concat(plan.Watched, exercisesOfFunction[function])
		}
	}
	if len(unclassified) > 0 {
		plan.Unseen = append(plan.Unseen, "ktriage does not know what depends on "+phrase.And(unclassified))
	}
	if len(uncovered) > 0 {
		plan.Unseen = append(plan.Unseen, "no test covers everything that depends on "+phrase.And(uncovered))
	}
	return plan
}

// ForRepair returns the plan for a program that was down, whose unchanged settings have not been seen to work either.
// It need not take the lead from an instance that works.
func ForRepair(program host.Role) Plan {
	return Plan{Required: slices.DeleteFunc(dutiesOf(program).main, func(name Name) bool { return name == setup.TryLeadership })}
}

// Names returns all exercises of the plan.
func (p Plan) Names() []Name { return slices.Concat(p.Required, p.Watched) }

// Slow returns the exercises of the plan that create a pod, and so take seconds.
func (p Plan) Slow() (names []Name) {
	for _, d := range selected(p.Names()) {
		if d.phase == workload {
			names = append(names, d.name)
		}
	}
	return names
}

// Join returns the plan that does both.
func (p Plan) Join(other Plan) Plan {
	return Plan{
		Required:    slices.Concat(p.Required, other.Required),
		Watched:     slices.Concat(p.Watched, other.Watched),
		Unseen:      slices.Concat(p.Unseen, other.Unseen),
		RaisesQuota: p.RaisesQuota || other.RaisesQuota,
	}
}

// Without leaves out exercises at the operator's request, so the edit cannot be verified.
func (p Plan) Without(names []Name) Plan {
	for _, d := range selected(names) {
		if slices.Contains(p.Names(), d.name) {
			p.Unseen = append(slices.Clone(p.Unseen), d.title+" is skipped on request")
		}
	}
	isSkipped := func(name Name) bool { return slices.Contains(names, name) }
	p.Required, p.Watched = slices.DeleteFunc(slices.Clone(p.Required), isSkipped), slices.DeleteFunc(slices.Clone(p.Watched), isSkipped)
	return p
}

// Details names the tests in the preview of an edit.
func (p Plan) Details() []string {
	var names []string
	for _, d := range selected(p.Names()) {
		names = append(names, string(d.name))
	}
	if len(names) == 0 {
		return nil
	}
	return []string{"tests the cluster before and after the edit; the tests are named " + phrase.And(names) + " (--skip-exercise=NAME leaves one out)"}
}

// Footprint returns what the tests create and delete.
func (p Plan) Footprint() canary.Footprint {
	var stages []canary.Stage
	for _, d := range selected(p.Names()) {
		stages = append(stages, d.stages...)
	}
	return canary.FootprintOf(metav1.NamespaceDefault, stages)
}

// Notes says in the preview of an edit what the tests cannot show.
func (p Plan) Notes() (notes []string) {
	for _, reason := range p.Unseen {
		notes = append(notes, "cannot fully verify the edit, because "+reason)
	}
	return notes
}
