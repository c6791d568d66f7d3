package remoteedit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/remediate/txn"
)

// A Policy says what a rollout does after a node on which the edit was not verified.
type Policy int

// The policies.
const (
	Ask Policy = iota
	Stop
	Continue
)

// allows reports whether the rollout may go from a host with an unverified edit to the next.
func (p Policy) allows(ctx context.Context, operator txn.Operator, host, next string) bool {
	if p != Ask {
		return p == Continue
	}
	return operator.Decide(ctx, fmt.Sprintf("the change is not verified on %s; go on to %s all the same?", host, next))
}

// A Command is what each node runs.
type Command struct {
	Name string   // such as "fix manifest"
	Args []string // sudo logs these
	Edit []string // the arguments that describe the edit, which go on standard input
	// EditFor, if set, gives each host its own Edit. It is called whenever a session with that host begins.
	EditFor func(ctx context.Context, host string) ([]string, error)
	// AreDown says that EditFor has an edit only for a host that is down. It stands for the dry run, which such an edit cannot have.
	AreDown bool
	// Hint says how to go on after a failure, if the command makes no edit that ktriage fix undo lists.
	Hint string

	Operator txn.Operator
	// IsConfirmed says that the operator has confirmed the edits as a whole, and is not asked about each preview.
	IsConfirmed bool
	// Brief is for a step of a plan, whose title names its hosts.
	Brief bool
	// MayRunTogether edits all hosts at once, if the [txn.Replica] of each allows that. The far ends must ask their question.
	MayRunTogether bool
	// MayBatch edits several workers at once, after the edit is proved on one. The far ends must ask their question.
	MayBatch bool
	// StartTestPod, if set, runs the canary for a node that cannot create pods.
	StartTestPod PodStarter
	// Admit, if set, is called before each node or batch. Its error stops the rollout.
	Admit func(context.Context) error
	// OnUnverified, if set, is called for each node that keeps the edit without having verified it.
	OnUnverified func()
	// OnOutage, if set, is called after a success if what was edited had worked on none of the nodes.
	OnOutage func()
}

// confirmed is the operator of [Command.IsConfirmed].
type confirmed struct{ txn.Operator }

func (confirmed) Confirm(ctx context.Context) bool { return ctx.Err() == nil }

func (command Command) admit(ctx context.Context) error {
	if command.Admit == nil {
		return nil
	}
	return command.Admit(ctx)
}

// argsFor returns the arguments for the first of the hosts that are left.
func (command Command) argsFor(left []string) []string {
	args := slices.Clone(command.Args)
	if command.Brief {
		args = append(args, "--"+BriefFlag)
	}
	if command.Brief && len(left) > 1 {
		args = append(args, "--"+SuccessorFlag)
	}
	return append(args, "--"+PeerFlag+"="+left[0])
}

// outputs has what the hosts of a brief command have printed, each different text with the first host that printed it.
type outputs map[string]string

// label names the host before each line that does not continue the previous one. It does not repeat an earlier host's text.
func (seen outputs) label(host, text string) (labelled string) {
	if first := seen[text]; first != "" {
		return host + ": the same as on " + first + "\n"
	}
	seen[text] = host
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, " ") {
			labelled += host + ": "
		}
		labelled += line
	}
	return labelled
}
