// Package advice turns remedies into steps: what to do, where, under which conditions and at what cost. A step is
// data. Its title and its command are rendered from it, and nothing reads them back.
//
// # Choice
//
//   - A confirmed cause or a risk gets the repair and its verification, after one read-only step if the repair needs a
//     decision. Without a repair, it says why.
//   - A likely cause gets the most decisive read-only step, a repair that is not dangerous, and the verification. A
//     second read-only step replaces a repair that needs a decision.
//   - A symptom gets up to three read-only steps. One whose result the run has seen is left out.
//
// A repair covers up to seven nodes with the same problem, and every API object that has it.
// It comes before a bypass, and a bypass before a deletion, unless the object is left over from an uninstall. A
// step without a command, with a placeholder or on an unnamed node is a decision. Verification never passes despite a
// check that the repaired problem had a finding of.
//
// # Writing a remedy
//
// List remedies in order of preference. A read-only remedy inspects and any other repairs, unless it declares a Role,
// as a backup must. The title is only the imperative; the rest is data in checks.Remedy. A repair without a Cost is a
// decision. A built-in remedy declares its effect unless a word implies it; a dangerous one must, if only as unrelated.
// The tests of internal/analysis/command and checks/logs render every remedy for every distribution, parse it as shell,
// and check its risk, effect and place.
package advice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A Step is a remedy for one cluster.
type Step struct {
	// Purpose introduces the step, as "to narrow it down", and What is its imperative.
	Purpose, What string
	Role          checks.Role
	Risk          checks.Risk
	Recipe        edit.RecipeID
	// Action is what Line was rendered from, unless that was text or a [command.Template].
	Action checks.Action
	// Equivalent is the edit that Line has in place of the template's shell command. It is not an Action, so a restart
	// or a renewal does not come to outrank the repair of a file.
	Equivalent *edit.File
	Line       command.Line
	// Assumed says that Line is written for kubeadm, as the distribution was not recognised.
	Assumed bool

	Place Place
	// Needs are the preconditions that the run could not decide.
	Needs []Precondition
	// Then says that it completes the step before it. In a [Repair], its position says that, and [Flatten] sets it.
	Then bool
	// Alternative says that it is taken instead of the repair before it.
	Alternative bool
	Cost        effect.Cost
	// Source says where a lasting change is made, if a distribution or a tool would revert this one.
	Source string
	// SourceYAML is that of [Parts].
	SourceYAML string
	// Reverts says that the object's owner reverts the edit by itself, or may. It is empty if the edit lasts.
	Reverts string
	// Lift has the commands that end the pause which the step makes, or ktriage's earlier pauses that protect its edit.
	Lift []string
	// IsUnproven says that it takes back a change which only time and place tie to the problem.
	IsUnproven bool
	// Flagged says that it needs a decision for no stated reason. Only the steps of old reports have it.
	Flagged bool
}

// A Place is where a step acts. The zero value is the cluster, from where ktriage ran.
type Place struct {
	Kind  effect.Place
	Nodes []string // if the run knows them
	// SSH says that the command is typed where ktriage ran, and logs in to the nodes by itself.
	SSH bool
	// Workers are those of Nodes that are known to be workers.
	Workers []string
}

// A Precondition is a clause that must hold or, with Unless, must not.
type Precondition struct {
	Clause string
	Unless bool
	// When is set if ktriage may be able to decide it.
	When effect.When
}

// Given returns the step without the preconditions that are known to hold.
func (s Step) Given(holds func(effect.When) bool) Step {
	var open []Precondition
	for _, p := range s.Needs {
		if !holds(p.When) {
			open = append(open, p)
		}
	}
	s.Needs = open
	return s
}

// IsSameAs reports whether two steps do the same on the same nodes.
func (s Step) IsSameAs(other Step) bool {
	return s.What == other.What && s.Line.Text == other.Line.Text && slices.Equal(s.Place.Nodes, other.Place.Nodes)
}

// OnNode reports whether the step is typed on a node.
func (p Place) OnNode() bool { return p.Kind != "" && !p.SSH }

// NeedsDecision reports whether the operator must weigh the step. A change needs no decision only if it is reversible,
// confined to what is already broken, and complete as printed.
func (s Step) NeedsDecision() bool {
	if s.Flagged || s.IsUnproven {
		return true
	}
	return s.Risk != checks.ReadOnly && s.Risk != "" && s.Role == checks.Repair &&
		(s.Cost.NeedsDecision() || s.Risk == checks.Dangerous || s.Source != "" || s.incomplete())
}

// Manual reports whether the step cannot be run once, as printed, without the operator.
func (s Step) Manual() bool {
	return s.NeedsDecision() || s.incomplete() || s.Place.OnNode() && len(s.Place.Nodes) > 1
}

func (s Step) incomplete() bool {
	return s.Line.Text == "" || len(s.Line.Blanks)+len(s.Needs) > 0 || s.Place.OnNode() && len(s.Place.Nodes) == 0
}

// CanBePasted reports whether the step has a command that does its work as printed, without an editor.
func (s Step) CanBePasted() bool {
	return s.Line.Text != "" && len(s.Line.Blanks) == 0 && !s.Line.Editor
}

// Conditional reports whether the step is one branch of a condition that the run could not decide.
func (s Step) Conditional() bool {
	return slices.ContainsFunc(s.Needs, func(p Precondition) bool { return !p.Unless })
}

// AlternativeLabel starts the title of an alternative.
const AlternativeLabel = "alternatively, "

// Title returns the step as a sentence.
func (s Step) Title() string {
	var before []string
	add := func(to *[]string, prefix, text string) {
		if text != "" {
			*to = append(*to, prefix+text)
		}
	}
	add(&before, "", s.Purpose)
	add(&before, "if ", s.clauses(false, " and "))
	add(&before, "unless ", s.clauses(true, " or "))
	add(&before, "on ", s.where())
	parts := []string{strings.Join(append(before, s.What), ", ")}
	if s.Then {
		parts[0] = "then " + parts[0]
	}
	if s.Alternative {
		parts[0] = AlternativeLabel + parts[0]
	}
	add(&parts, "this restarts ", s.Cost.Restarts)
	add(&parts, "you lose ", s.Cost.GivesUp)
	add(&parts, "", s.Source)
	if u := s.Cost.Undo; u != effect.Needless && u != effect.Journal {
		add(&parts, "to undo, ", string(u))
	}
	title := strings.Join(parts, "; ")
	if len(s.Line.Blanks) > 0 {
		title += " (replace " + strings.Join(s.Line.Blanks, " and ") + ")"
	}
	return title
}

func (s Step) clauses(unless bool, conjunction string) string {
	var all []string
	for _, p := range s.Needs {
		if p.Unless == unless {
			all = append(all, p.Clause)
		}
	}
	return strings.Join(all, conjunction)
}

// unnamed describes each kind of place for a run that does not know its nodes.
var unnamed = map[effect.Place]string{
	effect.Node: "the affected node", effect.OtherNode: "the other node", effect.ControlPlaneNode: "a control-plane node",
	effect.EachControlPlaneNode: "each control-plane node", effect.EachEtcdNode: "each etcd node",
}

// where returns the step's place as it follows "on", or "".
func (s Step) where() string {
	p := s.Place
	text, several := unnamed[p.Kind], p.Kind == effect.EachControlPlaneNode || p.Kind == effect.EachEtcdNode
	if n := len(p.Nodes); n > 0 {
		text, several = phrase.And(p.Nodes), n > 1
		if n > kube.MaxControlPlane && p.SSH { // the command has them all
			text = checks.List(p.Nodes, 3)
		}
	}
	if !several || s.Role != checks.Repair {
		return text
	}
	if file := s.NodeEdit(); file != nil && file.IsRenewal() {
		return text + ", one at a time unless all are down"
	}
	if p.SSH && len(p.Workers) > 3 { // the first three batches have one, one and two workers
		return fmt.Sprintf("%s, one at a time, or in a plan up to %d workers at a time", text, edit.MaxBatch)
	}
	return text + ", one at a time"
}
