package advice

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// AffectedNodes is the key in command.Place.Known of the comma-separated nodes that the read-only remedies of a finding describe.
const AffectedNodes = "affected-nodes"

// Build returns the step for a remedy, or false if the remedy does not apply in a place.
func Build(at command.Place, r checks.Remedy) (Step, bool) {
	s := Step{
		What: at.Title(r.Title), Role: r.Role.Or(r.Risk), Risk: r.Risk, Recipe: RecipeOf(r),
		Then: r.Then, Cost: r.Cost,
	}
	for _, p := range []Precondition{
		{Clause: r.When.Clause(), Unless: r.When.IsUnless(), When: r.When},
		{Clause: at.Title(r.If)},
		{Clause: at.Title(r.Unless), Unless: true},
	} {
		if p.Clause != "" {
			s.Needs = append(s.Needs, p)
		}
	}
	if edit.RevertOf(r.Action).IsUnsafe() { // only ktriage fix revert needs it, to say why it refuses
		r.Action = nil
	}
	if editsProviderManifest(at, r) { // before atSource, which would move the edit to the provider's own configuration
		return Step{}, false
	}
	r, s.Source = atSource(at, r)
	line, ok := render(at, r)
	if !ok {
		return Step{}, false
	}
	_, isTemplate := r.Action.(*command.Template)
	if !isTemplate {
		s.Action = r.Action
	}
	if s.Place, ok = placeByRole(at, r, line); !ok || needsProvider(at, r, line, s.Place) {
		return Step{}, false
	}
	if r.Where == effect.Described && s.Place.Kind == effect.Node {
		s.What = withoutPlace(s.What)
	}
	if s.Place.OnNode() && line.Text != "" && !line.Remote && !at.HasShell() { // what to do still holds
		s.Action, s.Recipe, s.Cost, s.Line.Effect = nil, "", effect.Cost{}, cmp.Or(r.Effect, line.Effect)
		return s, !isTemplate && !strings.HasPrefix(r.Command, "{ktriage ") // that title only labels the command
	}
	here := at
	if s.Place.OnNode() && at.Away { // this machine's paths and contexts mean nothing there
		at.Connection = command.Connection{Subcommands: at.Connection.Subcommands}
	}
	typedAt := at
	if s.Place.OnNode() { // root has another kubeconfig
		typedAt.Connection.Context = ""
	}
	if s.Place.OnNode() && !slices.Equal(s.Place.Nodes, []string{at.Value("node")}) {
		typedAt.Connection.Plugin = false // other nodes have only the plain program
	}
	s.Line, _ = render(typedAt, r)
	if s.Cost.UndoCommand != "" {
		s.Cost = s.Cost.UndoneBy(typedAt.Connection.Command(s.Cost.UndoCommand))
	}
	s.reach(here)
	s.Line.Effect = cmp.Or(r.Effect, s.Line.Effect)
	s.Assumed = at.Kind.Assumed && s.Line.Specific
	if s.Line.Substitute { // it has none of the recipe's guards
		s.Recipe, s.Cost = "", effect.Cost{}
	}
	return s, true
}

// RecipeOf returns the recipe that does what a remedy does, or "".
func RecipeOf(r checks.Remedy) edit.RecipeID {
	return cmp.Or(command.RecipeOf(r.Action), command.RecipeOf(r.Equivalent))
}

// withoutPlace removes the leading "on …, " with which a title describes nodes, for a step that names them.
func withoutPlace(title string) string {
	if _, rest, ok := strings.Cut(title, ", "); ok && strings.HasPrefix(title, "on ") {
		return rest
	}
	return title
}

// render returns the command of a remedy. There is none for an action with a credential in it: a report would print
// a stand-in, which would then replace the real value.
func render(at command.Place, r checks.Remedy) (command.Line, bool) {
	if r.Action == nil {
		line, ok := at.Render(r.Command)
		return line, ok && redact.Custom(line.Text) == line.Text
	}
	line, ok := at.Call(r.Action)
	return line, ok && !redact.HasStandIn(redact.Setting(line.Text))
}

func placeOf(at command.Place, r checks.Remedy, line command.Line) Place {
	p := Place{Kind: r.Where}
	file, isFile := r.Action.(*edit.File)
	switch {
	case line.Remote && !line.Local:
		return Place{}
	case r.On != "":
		p.Kind, p.Nodes = effect.Node, strings.Split(r.On, ",")
	case p.Kind == effect.EachControlPlaneNode:
		p.Nodes = at.ControlPlane
		if isFile && len(at.PodNodes[file.Name]) > 0 { // the others have no such manifest
			p.Nodes = at.PodNodes[file.Name]
		}
	case p.Kind == effect.EachEtcdNode:
		p.Nodes = at.EtcdNodes
	case p.Kind == effect.ControlPlaneNode && len(at.ControlPlane) == 1:
		p.Nodes = at.ControlPlane
	case p.Kind == effect.ControlPlaneNode && r.Risk == checks.ReadOnly && slices.Contains(at.ControlPlane, at.Value("node")):
		p.Nodes = []string{at.Value("node")}
	case p.Kind == effect.Described && r.Risk == checks.ReadOnly && at.Known[AffectedNodes] != "":
		p.Kind, p.Nodes = effect.Node, strings.Split(at.Known[AffectedNodes], ",")
	case p.Kind == effect.OtherNode:
		p.Nodes = []string{at.Value("other-node")}
	case p.Kind == effect.Node, p.Kind == "" && (line.Local || isFile):
		p.Kind, p.Nodes = effect.Node, []string{at.Value("node")}
	}
	// Part of a list would be taken for all of it.
	if slices.ContainsFunc(p.Nodes, func(n string) bool { return !command.Usable(n) }) {
		p.Nodes = nil
	}
	for _, node := range p.Nodes {
		if at.IsWorker != nil && at.IsWorker(node) {
			p.Workers = append(p.Workers, node)
		}
	}
	return p
}

// Repeats reports whether a step has the command of an earlier one. Two words may mean the same where the control plane
// is one process.
func (s Step) Repeats(earlier Step) bool {
	hasSameCommand := s.Line.Text == earlier.Line.Text && (s.Line.Text != "" || s.What == earlier.What)
	return hasSameCommand && (s.Role != checks.Repair || slices.Equal(s.Place.Nodes, earlier.Place.Nodes))
}

// Add appends a step unless another has its command.
func Add(steps []Step, s Step) []Step {
	if slices.ContainsFunc(steps, s.Repeats) {
		return steps
	}
	return append(steps, s)
}
