// Package remoteedit runs an edit on nodes through ssh. The node makes the whole transaction, and restores when its
// standard input ends. It sends lines that begin with a tag, and gets only the edit and the answers to its questions.
package remoteedit

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/internal/analysis/secretfree"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/remediate/txn"
)

// PeerFlag makes ktriage the far end. Its value is the host, for the commands that it prints.
// Rename it whenever the tags change: a ktriage that does not know the flag is replaced with a temporary copy.
const PeerFlag = "ssh-peer-host"

// BriefFlag gives the far end [txn.Runner.Brief].
const BriefFlag = "ssh-brief"

// SuccessorFlag tells a brief far end that another node gets the same edit next.
const SuccessorFlag = "ssh-has-successor"

// ExitNothing is the far end's exit code if there is nothing to do on the node.
const ExitNothing = 6

// HostHeading begins the line that precedes a node's output.
const HostHeading = "== "

// ErrNothingToDo says that every node has exited with [ExitNothing].
var ErrNothingToDo = errors.New("there was nothing to do")

// The far end's exit codes for an edit that changed nothing.
const exitRefused, exitUsage = 4, 64

// The tags.
const (
	output   = "1 "
	note     = "2 "
	passing  = "5 "
	question = "? "
	// decision precedes the question of [txn.Operator.Decide].
	decision = "?? "
	// testPod precedes the JSON of a [podRequest].
	testPod = "?pod "
	// lastToSucceed is a whole line. It is the question of [NearEnd.IsLastToSucceed].
	lastToSucceed = "?last"
	// worker is a whole line. It says that the node runs no part of the control plane.
	worker = "! worker"
	// verified is a whole line.
	verified = "! verified"
	// outage is a whole line. It says that what the node edits did not work before the edit.
	outage = "! outage"
	// diffLine and previewLine precede the lines of a preview, and binding the JSON of its [txn.Binding], which ends it.
	diffLine    = "4 "
	previewLine = "3 "
	binding     = "! binding "
	// needsNoTurn is a whole line of a preview. It stands for [txn.Shown.MayRunTogether].
	needsNoTurn = "! together"
	// testObjects precedes the JSON of [txn.Shown.TestObjects].
	testObjects = "! tests "
)

// The answers that confirm a question. With yesTogether, all nodes get the edit at once.
const yes, yesTogether = "yes", "together"

type tagged struct {
	to  io.Writer
	tag string

	mu   sync.Mutex
	mask secretfree.DiffMask
}

func (t *tagged) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for line := range strings.Lines(string(b)) {
		if _, err := io.WriteString(t.to, t.tag+t.mask.Line(strings.TrimSuffix(line, "\n"))+"\n"); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}

// A NearEnd is the operator's end of the connection, as the node sees it.
type NearEnd struct {
	// Cluster identifies that of the node.
	Cluster string

	out    io.Writer
	answer <-chan string
	// isTogether is set by the answer to the question.
	isTogether bool
	// asking is held during a request for a test pod, and guards podRequests.
	asking      sync.Mutex
	podRequests int
}

// Show implements [txn.Operator].
func (n *NearEnd) Show(preview txn.Shown) error {
	if _, err := io.WriteString(&tagged{to: n.out, tag: diffLine}, preview.Diff); err != nil {
		return err
	}
	if _, err := io.WriteString(&tagged{to: n.out, tag: previewLine}, preview.Text); err != nil {
		return err
	}
	if preview.MayRunTogether {
		fmt.Fprintln(n.out, needsNoTurn) // the next write reports an error
	}
	objects, _ := json.Marshal(preview.TestObjects) // both have only strings
	bound, _ := json.Marshal(preview.Binding)
	_, err := fmt.Fprintf(n.out, "%s%s\n%s%s\n", testObjects, objects, binding, bound)
	return err
}

// Decide implements [txn.Operator].
func (n *NearEnd) Decide(ctx context.Context, text string) bool {
	return n.ask(ctx, decision+strings.ReplaceAll(text, "\n", " "))
}

// Confirm implements [txn.Operator].
func (n *NearEnd) Confirm(ctx context.Context) bool { return n.ask(ctx, question) }

func (n *NearEnd) ask(ctx context.Context, line string) bool {
	fmt.Fprintln(n.out, line)
	select {
	case line := <-n.answer:
		n.isTogether = n.isTogether || line == yesTogether
		return line == yes || line == yesTogether
	case <-ctx.Done():
		return false
	}
}

// IsTogether reports whether the near end has confirmed the edit for all nodes at once.
func (n *NearEnd) IsTogether() bool { return n.isTogether }

// IsLastToSucceed is for a node that is edited together with others. It waits for them on the last host, and reports whether
// all have kept the edit. On any other host it is false at once.
func (n *NearEnd) IsLastToSucceed(ctx context.Context) bool { return n.ask(ctx, lastToSucceed) }

// Verified says that the node has no unverified change, which lets the rollout go on.
func (n *NearEnd) Verified() { fmt.Fprintln(n.out, verified) }

// Worker says that the node runs no part of the control plane, so that it may be edited beside others.
func (n *NearEnd) Worker() { fmt.Fprintln(n.out, worker) }

// Outage says that what the node edits did not work before the edit.
func (n *NearEnd) Outage() { fmt.Fprintln(n.out, outage) }

// maxLateAnswers is far more than the test pods of one edit that can time out.
const maxLateAnswers = 16

// Serve makes a console the far end's. The context ends with its standard input.
func Serve(ctx context.Context, c *console.Console) (context.Context, *NearEnd) {
	ctx, cancel := context.WithCancelCause(ctx)
	in, out, answer := bufio.NewScanner(c.Stdin), c.Stdout, make(chan string, maxLateAnswers)
	c.Stdout, c.Stderr = &tagged{to: out, tag: output}, &tagged{to: out, tag: note}
	c.PassingTo = &tagged{to: out, tag: passing}
	go func() { // ends with the input, or the program
		for in.Scan() {
			select {
			case answer <- in.Text():
			default: // the near end answers each question once
			}
		}
		cancel(errors.New("the ssh session ended"))
	}()
	return ctx, &NearEnd{out: out, answer: answer}
}
