package checks

import "github.com/ktriage/ktriage/checks/effect"

// A Remedy is one way on from a finding.
type Remedy struct {
	Title string // what it does, as an imperative
	// Command is what a careful operator types. {name} and {node} stand for
	// those of the finding's target, {ns} for the part of its name before a
	// slash and {obj} for the part behind it; {resource} and {peer} for what its
	// marks name, {address} for that of the API server and {member} for the ID
	// of the member of etcd that it is about. What is otherwise on k3s than on
	// kubeadm's clusters, and nowhere to be seen on EKS, is a word that package
	// internal/analysis/command writes: {logs kube-apiserver}.
	Command string
	Risk    Risk
	// Effect is what following it does to the control plane, unless a word of
	// Command implies that. A dangerous remedy needs one.
	Effect effect.Kind
	// When is the condition under which it helps, if a run may be able to decide that.
	When effect.When
	// Role is the part that it plays. If it is empty, a read-only remedy inspects and any other repairs.
	Role Role
	// On names the nodes to run it on, separated by commas, if that is not the node of the finding.
	On string

	// Action, if set, is a pointer to a ktriage command as data. It takes the place of Command.
	// Every run of ktriage fix is one: a value of package internal/edit, or a Template of internal/analysis/command.
	Action Action
	// Equivalent, if set, is a ktriage command that does the same, with guards. A report prints the edit of a file
	// where that can run, and names a recipe.
	Equivalent Action
	// Where is the kind of machine that it runs on. The title does not repeat it.
	Where effect.Place
	// If and Unless are conditions that only the operator can decide, as clauses without the conjunction.
	If, Unless string
	// Then says that it completes the remedy before it.
	Then bool
	// Cost is what a repair disturbs and how it is undone.
	Cost effect.Cost
}

// An Action is a ktriage command as data.
type Action interface {
	// Args returns the arguments of ktriage, unquoted.
	Args() []string
}

// A Role is the part that a remedy plays in solving a problem.
type Role string

// The roles, in the order in which they are carried out.
const (
	Inspect Role = "inspect"
	Repair  Role = "repair"
	Verify  Role = "verify"
)

// Or returns the role, or else the one that a risk implies.
func (r Role) Or(risk Risk) Role {
	switch {
	case r != "":
		return r
	case risk == ReadOnly || risk == "":
		return Inspect
	}
	return Repair
}

// ReadLogs is the way on where only the logs can tell. A report leaves it out if
// they have been read.
var ReadLogs = Remedy{Title: "include the logs in the diagnosis", Command: "ktriage doctor --logs", Risk: ReadOnly}

// AskSupport is the step that leaves something to the provider of a managed cluster. The request completes its title.
func AskSupport(provider, request string) Remedy {
	return Remedy{Title: "send this report to the support team of " + provider + request, Command: "ktriage doctor -o markdown --full", Risk: ReadOnly}
}

// Risk says what a command can do to the cluster.
type Risk string

// The risks.
const (
	ReadOnly   Risk = "read-only"  // looks only
	Safe       Risk = "safe"       // changes something that can be undone and that clients do not notice
	Disruptive Risk = "disruptive" // clients will notice
	Dangerous  Risk = "dangerous"  // can lose data or availability if done wrong
)
