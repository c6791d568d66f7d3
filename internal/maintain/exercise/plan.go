package exercise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/canary"
)

// A Change is one setting that an edit alters. An empty value is an absent setting.
type Change struct {
	// Setting is a flag with its dashes, a field of the kubelet's configuration, or one of a pod. The fields of the
	// component's own container begin with "container.".
	Setting  string
	From, To string
}

// A Plan says how an edit is verified.
type Plan struct {
	// Required must be seen to work. Watched must only not get worse.
	Required, Watched []Name
	// Unseen says what the edit can break and no exercise shows.
	Unseen []string
}

// For returns the plan for a restart of a program with changed settings.
func For(program host.Role, changes []Change) Plan {
	duties := dutiesOf(program)
	plan := Plan{Watched: duties.watched}
	var uncovered []string
	for _, change := range changes {
		rule, found := ruleFor(program, change)
		if !found {
			uncovered = append(uncovered, change.Setting)
			plan.Watched = slices.Concat(plan.Watched, duties.main, duties.dependent)
			continue
		}
		plan.Required = append(plan.Required, rule.exercises...)
		if rule.isLimit && isLowered(change, rule.byDefault) {
			plan.Unseen = append(plan.Unseen, fmt.Sprintf("the lower limit of %s cannot be exercised under peak load", change.Setting))
		}
	}
	if len(uncovered) > 0 {
		plan.Unseen = append(plan.Unseen, "no exercise covers all that depends on "+strings.Join(uncovered, ", "))
	}
	return plan
}

// ForRepair returns the plan for a program that was down, whose unchanged settings have not been seen to work either.
// It need not take the lead from an instance that works.
func ForRepair(program host.Role) Plan {
	return Plan{Required: slices.DeleteFunc(dutiesOf(program).main, func(name Name) bool { return name == Leadership })}
}

// isLowered reports whether a limit may have become tighter. An empty default is no limit.
func isLowered(change Change, byDefault string) bool {
	if cmp.Or(change.To, byDefault) == "" {
		return false
	}
	from, errFrom := resource.ParseQuantity(cmp.Or(change.From, byDefault))
	to, errTo := resource.ParseQuantity(cmp.Or(change.To, byDefault))
	// For several flags, zero or less means no limit, or the default.
	return errFrom != nil || errTo != nil || to.Cmp(from) < 0 || (from.Sign() <= 0 && change.To != "")
}

// Names returns all exercises of the plan.
func (p Plan) Names() []Name { return slices.Concat(p.Required, p.Watched) }

// Join returns the plan that does both.
func (p Plan) Join(other Plan) Plan {
	return Plan{slices.Concat(p.Required, other.Required), slices.Concat(p.Watched, other.Watched), slices.Concat(p.Unseen, other.Unseen)}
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

// Notes describes the plan in the preview of an edit.
func (p Plan) Notes() (notes []string) {
	var names, created []string
	var stages []canary.Stage
	for _, d := range selected(p.Names()) {
		names, stages = append(names, string(d.name)), append(stages, d.stages...)
	}
	if slices.Contains(stages, canary.Written) {
		created = append(created, "a ConfigMap")
	}
	if slices.Contains(stages, canary.Deployed) {
		created = append(created, "a Deployment of one pod")
	}
	if len(names) > 0 {
		notes = append(notes, "exercises, before and after: "+strings.Join(names, ", "))
	}
	if len(created) > 0 {
		notes = append(notes, "for that, it creates and deletes "+strings.Join(created, " and ")+" in namespace default")
	}
	for _, reason := range p.Unseen {
		notes = append(notes, "will end as not verified: "+reason)
	}
	return notes
}
