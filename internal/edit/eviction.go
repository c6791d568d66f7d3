package edit

// An Eviction removes pods of one namespace, so that their controllers replace them.
type Eviction struct {
	Namespace string
	Pods      []string
	// IsOfUnscheduled limits it to the pods that have no node.
	IsOfUnscheduled bool
}

// Args returns the arguments of the command that evicts the pods.
func (e *Eviction) Args() []string {
	args := append([]string{"fix", "evict"}, e.Pods...)
	args = append(args, "-n", e.Namespace)
	if e.IsOfUnscheduled {
		args = append(args, "--unscheduled")
	}
	return args
}

// RetryCommand is the subcommand of ktriage fix that makes a [Retry].
const RetryCommand = "retry-workloads"

// A Retry ends the back-off of the controllers whose pods were rejected, and makes the scheduler try the pods of unbound claims.
type Retry struct{}

// Args returns the arguments of the command.
func (*Retry) Args() []string { return []string{"fix", RetryCommand} }
