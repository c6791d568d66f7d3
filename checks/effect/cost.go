package effect

// A Cost is what a change does besides repairing. The zero value promises nothing, so such a change needs a decision.
type Cost struct {
	// Confined says that the change touches only what is already broken.
	Confined bool
	// Undo says how the change is taken back. It is empty if it cannot be.
	Undo Undo
	// UndoCommand is the command in Undo, if it has one. [Cost.UndoneBy] sets both.
	UndoCommand string
	// Restarts names what works now and restarts, such as "3 running replicas".
	Restarts string
	// NamesRestart says that the title already asks for that restart, so that a report need not repeat it.
	NamesRestart bool
	// GivesUp names the data or the guarantee that is lost, such as "the Guaranteed QoS class".
	GivesUp string
}

// UndoneBy returns the cost with a command that takes the change back.
func (c Cost) UndoneBy(command string) Cost {
	c.Undo, c.UndoCommand = Undo("run "+command), command
	return c
}

// An Undo is an imperative clause, or one of the constants.
type Undo string

// The usual ways to undo a change.
const (
	// Needless is for a change that loses no data and alters no setting, such as starting a stopped service.
	Needless Undo = "nothing to undo"
	// Journal is for the edits of ktriage fix.
	Journal Undo = "ktriage fix undo"
)

// Harmless is the cost of starting or restarting what has failed.
var Harmless = Cost{Confined: true, Undo: Needless}

// NeedsDecision reports whether the operator must weigh the change. Only a change that is reversible and confined to
// what is already broken needs no decision.
func (c Cost) NeedsDecision() bool {
	return !c.Confined || c.Undo == "" || c.Restarts != "" || c.GivesUp != ""
}
