package report

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// A Plan is a repair that ktriage fix can apply.
type Plan struct {
	// ID has the problem's ID, a digest of what the steps change, and the cluster's ID, separated by hyphens.
	ID string `json:"id"`
	// Steps are indexes into the problem's steps, from 0. The repair may have further steps that the operator takes by hand.
	Steps []int `json:"steps"`
	// Command applies this plan. With --yes, it applies no other.
	Command string `json:"command"`
}

// A PlanID has the parts of a plan's ID. A problem's ID has only the first, and an unknown cluster leaves the last one out.
type PlanID struct{ Problem, Steps, Cluster string }

// ParsePlanID splits the ID of a plan or of a problem.
func ParsePlanID(text string) (id PlanID) {
	id.Problem, text, _ = strings.Cut(text, "-")
	id.Steps, id.Cluster, _ = strings.Cut(text, "-")
	return id
}

func (id PlanID) String() string {
	return strings.TrimRight(id.Problem+"-"+id.Steps+"-"+id.Cluster, "-")
}

// HasStepsOf reports whether the plan makes the same changes as the one with an ID, for whichever problem.
func (p Plan) HasStepsOf(id string) bool {
	steps := ParsePlanID(id).Steps
	return steps != "" && steps == ParsePlanID(p.ID).Steps
}

// A Repair is one way to end a problem: a step, and those that complete it.
type Repair struct {
	// First is the index of its first step among the problem's.
	First int
	Steps []Remedy
	// Plan is nil if the first step has to be taken by hand.
	Plan *Plan
}

// Planned returns the steps that the repair's plan applies.
func (r Repair) Planned() []Remedy {
	if r.Plan == nil {
		return nil
	}
	return r.Steps[:min(len(r.Steps), len(r.Plan.Steps))]
}

// ByHand returns the steps that are left to the operator.
func (r Repair) ByHand() []Remedy { return r.Steps[len(r.Planned()):] }

// Repairs returns the repairs among the problem's steps, the best first.
func (p Problem) Repairs() (repairs []Repair) {
	for i, step := range p.Steps() {
		last := len(repairs) - 1
		completesLast := step.Then && last >= 0 && repairs[last].First+len(repairs[last].Steps) == i
		switch {
		case completesLast:
			repairs[last].Steps = append(repairs[last].Steps, step)
		case step.Role == checks.Repair:
			repairs = append(repairs, Repair{First: i, Steps: []Remedy{step}, Plan: p.planAt(i)})
		}
	}
	return repairs
}

func (p Problem) planAt(step int) *Plan {
	for i, plan := range p.Plans {
		if len(plan.Steps) > 0 && plan.Steps[0] == step {
			return &p.Plans[i]
		}
	}
	return nil
}

// A Site is where and how a live run was made.
type Site struct {
	Connection command.Connection
	// ViewFlags are the further flags with which ktriage fix sees what the run saw, such as --ssh.
	ViewFlags command.Args
	// LocalNode is the node that ktriage runs on, if any.
	LocalNode string
}

// AddPlans gives the problems of a live run their plans.
func (r *Report) AddPlans(site Site) {
	for i := range r.Problems {
		p := &r.Problems[i]
		var routes command.Route
		for _, repair := range p.Repairs() {
			plan, route := site.plan(PlanID{Problem: p.ID, Cluster: r.Cluster.ID}, repair)
			if len(plan.Steps) > 0 {
				p.Plans = append(p.Plans, plan)
				routes = routes.Join(route)
			}
		}
		switch {
		case len(p.Plans) == 1 && p.Repairs()[0].Plan != nil:
			p.FixCommand = p.Plans[0].Command
		case len(p.Plans) > 0: // a later repair is taken only by choice, even if the first has to be made by hand
			p.FixCommand = command.Bind(site.FixCommand(routes, "--problem", p.ID), r.Cluster.ID)
		}
	}
}

// plan covers a repair up to the first step that ktriage cannot apply. Its ID does not depend on how the cluster was reached.
func (s Site) plan(id PlanID, repair Repair) (plan Plan, route command.Route) {
	digest := sha256.New()
	for i, step := range repair.Steps {
		isTypedHere := step.Place == "" || (step.On != "" && step.On == s.LocalNode)
		if !step.canBeApplied() || !isTypedHere {
			break
		}
		plan.Steps = append(plan.Steps, repair.First+i)
		for _, fix := range step.Fixes {
			route = route.Join(fix.Route)
			if edit.OnlyHastens(fix.Action) { // it is added as soon as a pod is rejected, or a component exits
				continue
			}
			fmt.Fprintf(digest, "%q %q\n", command.Args(fix.Action.Args()), step.Nodes)
		}
	}
	id.Steps = fmt.Sprintf("%.3x", digest.Sum(nil))
	plan.ID = id.String()
	plan.Command = s.FixCommand(route, "--problem", plan.ID)
	return plan, route
}

// FixCommand returns a command line of ktriage fix that sees what the run saw, and may also take a route.
func (s Site) FixCommand(route command.Route, args ...string) string {
	route = s.ViewFlags.Route().Join(route)
	line := slices.Concat(command.Args{"fix"}, args, s.ViewFlags.WithoutRoute(), route.Flags())
	return s.Connection.Command(line.String())
}

// canBeApplied reports whether ktriage fix can take the step without the operator's help.
func (r Remedy) canBeApplied() bool {
	return r.Role == checks.Repair && len(r.Placeholders) == 0 && len(r.Fixes) > 0
}
