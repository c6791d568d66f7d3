package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// A Remedy is one suggested step.
type Remedy struct {
	Title   string      `json:"title"`
	Command string      `json:"command"`
	Risk    checks.Risk `json:"risk"`
	Recipe  string      `json:"recipe,omitempty"`
	// Assumes is the distribution that the command is for, if the cluster's was not recognised.
	Assumes string `json:"assumes,omitempty"`
	// Role is "inspect", "repair" or "verify". Older reports have none.
	Role checks.Role `json:"role,omitempty"`
	// On is the node to run it on, as root, if that is exactly one. See Place for the other cases.
	On string `json:"on,omitempty"`
	// Manual is set if it cannot be run once as printed: it needs a decision, has a placeholder or no command, or runs
	// on several or unnamed nodes.
	Manual bool `json:"manual,omitempty"`
	// Place is the kind of machine to run it on, as root. It is empty if the command runs wherever ktriage ran.
	Place effect.Place `json:"place,omitempty"`
	// Nodes are those that it acts on, if the run knows them.
	Nodes []string `json:"nodes,omitempty"`
	// Decision is set for a change that is not both reversible and confined to what is already broken.
	Decision bool `json:"decision,omitempty"`
	// Unproven is set for the revert of a change that only time and place tie to the problem. With --yes, it needs --allow-unproven.
	Unproven bool `json:"unproven,omitempty"`
	// Placeholders are the parts of the command that the operator must replace.
	Placeholders []string `json:"placeholders,omitempty"`
	// Then is set if it completes the step before it.
	Then bool `json:"then,omitempty"`
	// Alternative is set if it is taken instead of the repair before it.
	Alternative bool `json:"alternative,omitempty"`
	// Restarts names what works now and restarts, GivesUp what is lost, and Undo how the change is taken back.
	Restarts string      `json:"restarts,omitempty"`
	GivesUp  string      `json:"givesUp,omitempty"`
	Undo     effect.Undo `json:"undo,omitempty"`
	// UndoCommand is the command in Undo, if it has one. It runs in the same place as Command.
	UndoCommand string `json:"undoCommand,omitempty"`
	// Reverts says that the object's owner reverts the edit by itself, or may, such as "Flux reverts this edit within 10m".
	// It is empty if the edit lasts.
	Reverts string `json:"reverts,omitempty"`
	// Lift has the commands that end the pause of an owner which the step makes, or ktriage's earlier pauses that protect its edit.
	Lift []string `json:"lift,omitempty"`
	// Parts are those from which the title was joined. Older reports have none.
	Parts *advice.Parts `json:"parts,omitempty"`

	// Fixes and Diagnosis are those of the command's [command.Line]. A report that was read from a file has neither.
	Fixes     []command.Fix      `json:"-"`
	Diagnosis *command.Diagnosis `json:"-"`
}

// IsUsualVerification reports whether the step only waits for the problem to be gone.
func (r Remedy) IsUsualVerification() bool { return strings.HasSuffix(r.Title, verification.Title) }

// NewRemedy renders a step.
func NewRemedy(s advice.Step) Remedy {
	r := Remedy{
		Title: s.Title(), Command: s.Line.Text, Risk: s.Risk, Recipe: string(s.Recipe), Role: s.Role,
		Manual: s.Manual(), Decision: s.NeedsDecision(), Unproven: s.IsUnproven, Nodes: s.Place.Nodes, Then: s.Then, Placeholders: s.Line.Blanks,
		Restarts: s.Cost.Restarts, GivesUp: s.Cost.GivesUp, Undo: s.Cost.Undo, Alternative: s.Alternative, Parts: new(s.Parts()),
		UndoCommand: s.Cost.UndoCommand, Reverts: s.Reverts, Lift: slices.Clone(s.Lift), Fixes: s.Line.Fixes, Diagnosis: s.Line.Diagnosis,
	}
	if s.Place.OnNode() {
		if r.Place = s.Place.Kind; len(r.Nodes) == 1 {
			r.On = r.Nodes[0]
		}
	}
	if s.Assumed {
		r.Assumes = string(cluster.Kubeadm)
	}
	return r
}

func newRemedies(steps []advice.Step) []Remedy {
	out := []Remedy{}
	for _, s := range steps {
		out = append(out, NewRemedy(s))
	}
	return out
}

// Machines returns where the command is typed, as for a prompt, or "" for where ktriage ran.
func (r Remedy) Machines() string {
	switch {
	case r.On != "":
		return r.On
	case r.Place == "":
		return ""
	case len(r.Nodes) > 0:
		return strings.Join(r.Nodes, ",")
	case r.Place == effect.EachControlPlaneNode, r.Place == effect.EachEtcdNode:
		return "each node"
	}
	return "node"
}

// Caution returns the risk of a change, and whether it needs a decision. It is empty for a look.
func (r Remedy) Caution() string {
	switch {
	case r.Risk == "" || r.Risk == checks.ReadOnly:
		return ""
	case r.Decision && r.Command != "":
		return string(r.Risk) + ", your decision"
	}
	return string(r.Risk)
}

// Steps returns what to do, in order.
func (p Problem) Steps() []Remedy {
	if p.Chosen != nil {
		return p.Chosen
	}
	return p.oldSteps(Remedy{})
}

// OtherRemedies returns the remedies that are not among the steps.
func (p Problem) OtherRemedies() []Remedy {
	steps := p.Steps()
	return slices.DeleteFunc(slices.Clone(p.Remedies), func(r Remedy) bool {
		return slices.ContainsFunc(steps, func(s Remedy) bool {
			sameTitle := s.Title == r.Title || s.Title == advice.AlternativeLabel+r.Title
			return s.Command == r.Command && (r.Command != "" || sameTitle)
		})
	})
}
