package edit

// Nodes makes the same changes to several Node objects.
type Nodes struct {
	Names   []string
	Changes []Change
}

// Args returns the arguments of the command that makes the edit.
func (n *Nodes) Args() []string {
	return appendChanges(append([]string{"fix", "nodes"}, n.Names...), n.Changes)
}
