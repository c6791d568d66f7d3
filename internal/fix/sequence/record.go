// Package sequence applies a plan: a list of changes that the operator has confirmed as a whole. Each change is bound to
// what its preview showed, and the operator is asked again if that differs by the time that it is made.
//
// It changes nothing itself. Each change is made in the engine for edits or for recipes, with that engine's guards, verification
// and journal. This package only records how far the plan got. It saves the ID of an edit before the edit starts, so that a plan
// can be resumed or undone wherever it was killed.
package sequence

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
)

// A Stage is how far a plan got.
type Stage string

// The stages.
const (
	Applying Stage = "applying" // it is running, was killed, or was stopped before its end
	Failed   Stage = "failed"   // a step has failed
	Applied  Stage = "applied"
	Kept     Stage = "kept" // the operator has ended it before its last step
	Undoing  Stage = "undoing"
	Undone   Stage = "undone"
)

// CanResume reports whether a plan in this stage has steps left to apply.
func (s Stage) CanResume() bool { return s == Applying || s == Failed }

// A State is how far a step got.
type State string

// The states.
const (
	Pending  State = "pending"
	Started  State = "started" // it may have changed something
	Done     State = "done"
	Reversed State = "undone"
)

// A Record is the journal of one run of a plan.
type Record struct {
	Version int       `json:"version"`
	ID      string    `json:"id"`
	Created time.Time `json:"created"`
	Stage   Stage     `json:"stage"`
	Cluster Cluster   `json:"cluster"`
	// Plan is the ID that the report gave the plan.
	Plan    string      `json:"plan"`
	Problem proof.Proof `json:"problem"`
	Steps   []Step      `json:"steps"`
	// ByHand are the further steps of the repair, which the operator takes.
	ByHand  []report.Remedy `json:"byHand,omitempty"`
	Verdict proof.Verdict   `json:"verdict,omitempty"`
	// FailedIn has digests of the problem's state before and after the plan, if the plan has not helped.
	FailedIn []string  `json:"failedIn,omitempty"`
	FailedAt time.Time `json:"failedAt,omitzero"`
	// Obstacle is the permanent error on which a step has failed. The plan then fails in any state of its problem.
	Obstacle string `json:"obstacle,omitempty"`
}

// A Cluster is what a command's flags and environment select.
type Cluster struct {
	Context string `json:"context"`
	Server  string `json:"server"`
	// Flags are those that select an etcd or a node's root, each after a space.
	Flags string `json:"flags,omitempty"`
}

func (c Cluster) String() string {
	text := fmt.Sprintf("context %q at %s", c.Context, c.Server)
	if c.Flags != "" {
		text += " with" + c.Flags
	}
	return text
}

// IsFor reports whether the plan was made for a cluster. The server may differ once a step has edited this machine's files,
// because the kubeconfig can be one of them.
func (r *Record) IsFor(c Cluster) bool {
	hasEditedHere := func(s Step) bool { return s.Remedy.Place != "" && s.State != Pending && !s.IsRecipe() }
	if slices.ContainsFunc(r.Steps, hasEditedHere) {
		c.Server = r.Cluster.Server
	}
	return c == r.Cluster
}

// A Step is one command of a plan.
type Step struct {
	// Remedy is the report's step that the command belongs to.
	Remedy report.Remedy `json:"remedy"`
	Fix    StoredFix     `json:"args"`
	State  State         `json:"state"`
	// EditIDs has one ID for each attempt at an edit. An attempt that changed nothing is in no journal.
	EditIDs []string `json:"editIDs,omitempty"`
	// HasChanged says that a command of the step has succeeded with a change, so an undo has to find its edit.
	HasChanged bool `json:"hasChanged,omitempty"`
	// RecipePlan is the file from which ktriage apply resumes a recipe.
	RecipePlan string `json:"recipePlan,omitempty"`
	// Unverified says that the edit was kept, although not all that it can break was seen to work.
	Unverified bool `json:"unverified,omitempty"`
	// WasDown says that what the step edited did not work before it, and that the edit lost nothing.
	WasDown bool `json:"wasDown,omitempty"`
}

// StepsOf returns the steps of a repair's plan, for the cluster with an ID.
func StepsOf(repair report.Repair, clusterID string) (steps []Step) {
	for _, remedy := range repair.Planned() {
		for _, fix := range remedy.Fixes {
			steps = append(steps, Step{Remedy: remedy, Fix: StoredFix{fix.Bound(clusterID)}, State: Pending})
		}
	}
	return steps
}

// IsRecipe reports whether the step runs a recipe, which no command undoes.
func (s Step) IsRecipe() bool {
	_, isRecipe := s.Fix.Action.(*edit.Recipe)
	return isRecipe
}

// needsUndo reports whether the step may have an edit that is in effect, and that an undo should take back.
func (s Step) needsUndo() bool {
	if len(s.EditIDs) == 0 || edit.OnlyHastens(s.Fix.Action) {
		return false
	}
	hasJournal := leavesJournal(s.Fix.Action) && s.Remedy.Undo != effect.Needless
	return s.State == Started || (s.State == Done && hasJournal)
}

// leavesJournal reports whether an action may leave something for an undo once it has ended.
func leavesJournal(action edit.Action) bool {
	switch a := action.(type) {
	case *edit.File:
		return a.Kind != edit.RestartComponent && a.Kind != edit.Unit
	case *edit.Finalizers, *edit.HelmHistory, *edit.Pruning, *edit.Eviction:
		return false
	}
	return true
}

func deletesObject(action edit.Action) bool {
	object, isObject := action.(*edit.Object)
	return isObject && slices.Contains(object.Changes, edit.Change{Op: edit.Delete})
}

// judge decides about a command that has found its subject missing or partly changed. That is expected after an earlier
// attempt, and of an object that is to be deleted. Otherwise the plan no longer fits the cluster.
func (s Step) judge(result Result) Result {
	switch {
	case result != Inapplicable:
		return result
	case s.State == Started, deletesObject(s.Fix.Action):
		return Unneeded
	}
	return Refused
}

// Route returns the ways into the cluster that the steps take.
func (r *Record) Route() (route command.Route) {
	for _, step := range r.Steps {
		route = route.Join(step.Fix.Route)
	}
	return route
}

// RouteToResume is [Record.Route] for an operator who has allowed a route. Any node that it has will do as a way to etcd.
func (r *Record) RouteToResume(allowed command.Route) (route command.Route) {
	for _, step := range r.Steps {
		if !allowed.SSH || !step.Fix.IsRelayed() {
			route = route.Join(step.Fix.Route)
		}
	}
	return route
}

// HasStarted reports whether any step may have changed something.
func (r *Record) HasStarted() bool {
	return slices.ContainsFunc(r.Steps, func(s Step) bool { return s.State != Pending })
}

// HasOnlyTidyingLeft reports whether the problem can end without the steps that are left. They only end a back-off,
// or reclaim more space after etcd's alarm is cleared.
func (r *Record) HasOnlyTidyingLeft() bool {
	var hasStepDone, hasClearedAlarm bool
	for _, step := range r.Steps {
		var id edit.RecipeID
		if recipe, isRecipe := step.Fix.Action.(*edit.Recipe); isRecipe {
			id = recipe.ID
		}
		switch {
		case step.State == Done:
			hasStepDone = true
			hasClearedAlarm = hasClearedAlarm || id == edit.EndNoSpace
		case edit.OnlyHastens(step.Fix.Action):
		case !hasClearedAlarm, step.State != Pending, id != edit.Compact && id != edit.Defragment:
			return false
		}
	}
	return hasStepDone
}

// CanUndo reports whether the plan has edits that an undo would take back.
func (r *Record) CanUndo() bool { return slices.ContainsFunc(r.Steps, Step.needsUndo) }

// nextEditID returns an ID such as 4f2a9c-1, which no earlier attempt at any step has had.
func (r *Record) nextEditID() string {
	attempts := 0
	for _, step := range r.Steps {
		attempts += len(step.EditIDs)
	}
	return fmt.Sprintf("%s-%d", r.ID, attempts+1)
}
