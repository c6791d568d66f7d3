// Package remoteedit runs an edit on nodes through ssh. The node makes the whole transaction, and restores when its
// standard input ends. It sends lines that begin with a tag, and gets only the edit and the answer to its question.
package remoteedit

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/secretfree"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// PeerFlag makes ktriage the far end. Its value is the host, for the commands that it prints.
// Rename it whenever the tags change: a ktriage that does not know the flag is replaced with a temporary copy.
const PeerFlag = "ssh-edited-host"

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
	// verified is a whole line.
	verified = "! verified"
	// outage is a whole line. It says that what the node edits did not work before the edit.
	outage = "! outage"
	// diffLine and previewLine precede the lines of a preview, and binding the JSON of its [txn.Binding], which ends it.
	diffLine    = "4 "
	previewLine = "3 "
	binding     = "! binding "
	// testObjects precedes the JSON of [txn.Shown.TestObjects].
	testObjects = "! tests "
)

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
	out    io.Writer
	answer <-chan string
}

// Show implements [txn.Operator].
func (n *NearEnd) Show(preview txn.Shown) error {
	if _, err := io.WriteString(&tagged{to: n.out, tag: diffLine}, preview.Diff); err != nil {
		return err
	}
	if _, err := io.WriteString(&tagged{to: n.out, tag: previewLine}, preview.Text); err != nil {
		return err
	}
	objects, _ := json.Marshal(preview.TestObjects) // both have only strings
	bound, _ := json.Marshal(preview.Binding)
	_, err := fmt.Fprintf(n.out, "%s%s\n%s%s\n", testObjects, objects, binding, bound)
	return err
}

// Decide implements [txn.Operator]. The near end takes no other question than that about the preview.
func (*NearEnd) Decide(context.Context, string) bool { return false }

// Confirm implements [txn.Operator].
func (n *NearEnd) Confirm(ctx context.Context) bool {
	fmt.Fprintln(n.out, question)
	select {
	case line := <-n.answer:
		return line == "yes"
	case <-ctx.Done():
		return false
	}
}

// Verified says that the node has no unverified change, which lets the rollout go on.
func (n *NearEnd) Verified() { fmt.Fprintln(n.out, verified) }

// Outage says that what the node edits did not work before the edit.
func (n *NearEnd) Outage() { fmt.Fprintln(n.out, outage) }

// Serve makes a console the far end's. The context ends with its standard input.
func Serve(ctx context.Context, c *console.Console) (context.Context, *NearEnd) {
	ctx, cancel := context.WithCancelCause(ctx)
	in, out, answer := bufio.NewScanner(c.Stdin), c.Stdout, make(chan string, 1)
	c.Stdout, c.Stderr = &tagged{to: out, tag: output}, &tagged{to: out, tag: note}
	c.PassingTo = &tagged{to: out, tag: passing}
	go func() { // ends with the input, or the program
		if in.Scan() {
			answer <- in.Text()
		}
		for in.Scan() {
		}
		cancel(errors.New("the ssh session ended"))
	}()
	return ctx, &NearEnd{out, answer}
}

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
	// Hint says how to go on after a failure, if the command makes no edit that ktriage fix undo lists.
	Hint string

	Operator txn.Operator
	// Brief is for a step of a plan, whose title names its hosts.
	Brief bool
	// Admit, if set, is called before each node. Its error stops the rollout.
	Admit func(context.Context) error
	// OnUnverified, if set, is called for each node that keeps the edit without having verified it.
	OnUnverified func()
	// OnOutage, if set, is called after a success if what was edited had worked on none of the nodes.
	OnOutage func()
}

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

// signals are what a node has said about its edit.
type signals struct{ isVerified, wasDown bool }

// isDownOn makes a silent dry run, to find out whether what the command edits is broken on a host too.
func (command Command) isDownOn(ctx context.Context, client sshnode.Client, host string) bool {
	client.Args = append(slices.Clone(command.Args), "--dry-run", "--"+PeerFlag+"="+host)
	silent := console.Console{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard}
	var said signals
	exit, gap := client.Run(ctx, host, func(stdin io.WriteCloser, stdout io.Reader) error {
		return relay(ctx, silent, txn.Terminal{Console: &silent}, host, stdin, stdout, &said)
	})
	return gap == nil && exit.Code == 0 && said.wasDown
}

// Run runs a command on each host in turn, and stops at the first that fails.
// After an unverified edit, the policy protects the replicas that work. It does not apply between two that are broken.
func Run(ctx context.Context, c console.Console, hosts []string, command Command, readOnly bool, policy Policy) error {
	self, _ := os.Executable() // a node that needs it reports the error
	client := sshnode.Client{Binary: sshnode.BinaryAt(self, runtime.GOOS+"/"+runtime.GOARCH), Command: command.Name, Private: command.Edit}
	client.Logins = sshnode.NewGate()
	sessions := command.sessions(ctx, client, hosts)
	if readOnly && command.Brief { // a plan shows nothing before it has all previews
		sessions = runAtOnce(sessions)
	}
	var done, skipped, unverified []string
	wereAllDown := true
	seen := outputs{}
	for i, host := range hosts {
		if err := command.admit(ctx); err != nil && len(done) > 0 && !readOnly {
			return txn.Failed(fmt.Errorf("%w%s%s", err, list("done", done), list("not tried", hosts[i:])))
		} else if err != nil {
			return err
		}
		var printed strings.Builder
		ofHost := c
		if !command.Brief {
			fmt.Fprintln(c.Stdout, HostHeading+host)
		} else if len(hosts) > 1 {
			ofHost.Stdout = &printed
		}
		started := false
		var said signals
		exit, gap := sessions[i](func(stdin io.WriteCloser, stdout io.Reader) error {
			started = true
			return relay(ctx, ofHost, command.Operator, host, stdin, stdout, &said)
		})
		if printed.Len() > 0 {
			fmt.Fprint(c.Stdout, seen.label(host, printed.String()))
		}
		var err error
		touched := true
		switch {
		case gap != nil && started && gap.Reason != collectors.Forbidden:
			err = usererr.Hint(fmt.Errorf("the outcome on %s is not known: %w", host, gap),
				cmp.Or(command.Hint, "a node that loses the connection restores by itself; check with ktriage fix undo --list --ssh="+host))
		case gap != nil:
			err, touched = usererr.Hint(fmt.Errorf("%s: %w", host, gap), gap.Remedy), false
		case exit.Code == 0 || exit.Code == ExitNothing:
			if touched = exit.Code == 0; touched {
				done = append(done, host)
			} else {
				c.Passing("%s: skipped", host)
				skipped = append(skipped, host)
			}
			wereAllDown = wereAllDown && said.wasDown
			if said.isVerified || readOnly {
				continue
			}
			unverified = append(unverified, host)
			if command.OnUnverified != nil {
				command.OnUnverified()
			}
			if rest := hosts[i+1:]; len(rest) == 0 || (said.wasDown && command.isDownOn(ctx, client, rest[0])) || policy.allows(ctx, command.Operator, host, rest[0]) {
				continue
			}
			err = usererr.Hint(fmt.Errorf("the rollout stopped, because the change is not verified on %s", host),
				"check what was not verified, then repeat the command with --continue-unverified and only --ssh="+strings.Join(hosts[i+1:], ","))
		case exit.Code == exitRefused || exit.Code == exitUsage:
			err, touched = fmt.Errorf("nothing was changed on %s", host), false
		default:
			err = usererr.Hint(fmt.Errorf("failed on %s (exit code %d)%s", host, exit.Code, strings.TrimRight("\n"+exit.Stderr, "\n")),
				cmp.Or(command.Hint, "ktriage fix undo --list --ssh="+host+" shows the state of its edits"))
		}
		if readOnly {
			done, touched = nil, false
		}
		err = fmt.Errorf("%w%s%s%s", err, list("done", done), list("skipped", skipped), list("not tried", hosts[i+1:]))
		if touched || len(done) > 0 {
			return txn.Failed(err)
		}
		return err
	}
	if len(done) == 0 {
		return fmt.Errorf("%w on %s", ErrNothingToDo, strings.Join(hosts, ", "))
	}
	if wereAllDown && command.OnOutage != nil {
		command.OnOutage()
	}
	if len(hosts) > 1 && !readOnly && (!command.Brief || len(skipped) > 0) {
		fmt.Fprintf(c.Stdout, "done: %s%s%s\n", strings.Join(done, ", "), list("not verified", unverified), list("skipped", skipped))
	}
	return nil
}

func list(label string, hosts []string) string {
	if len(hosts) == 0 {
		return ""
	}
	return "; " + label + ": " + strings.Join(hosts, ", ")
}

// relay shows what the node says, and asks its question. When the operator is gone, it makes the node restore.
func relay(ctx context.Context, c console.Console, operator txn.Operator, host string, stdin io.WriteCloser, stdout io.Reader, said *signals) error {
	lines := bufio.NewScanner(stdout)
	lines.Buffer(nil, 16<<20)
	printable := func(line string) string { return c.Rename(term.Clean(line)) + "\n" }
	preview := txn.Shown{Host: host}
	for lines.Scan() {
		var err error
		switch line := lines.Text(); {
		case line == question && operator.Confirm(ctx):
			_, err = fmt.Fprintln(stdin, "yes")
		case line == question:
			stdin.Close()
		case line == verified:
			said.isVerified = true
		case line == outage:
			said.wasDown = true
		case strings.HasPrefix(line, diffLine):
			preview.Diff += printable(line[len(diffLine):])
		case strings.HasPrefix(line, previewLine):
			preview.Text += printable(line[len(previewLine):])
		case strings.HasPrefix(line, testObjects):
			err = json.Unmarshal([]byte(line[len(testObjects):]), &preview.TestObjects)
		case strings.HasPrefix(line, binding):
			if err = json.Unmarshal([]byte(line[len(binding):]), &preview.Binding); err == nil {
				err = operator.Show(preview)
			}
			preview = txn.Shown{Host: host}
		case strings.HasPrefix(line, note):
			c.Note("%s: %s", host, strings.TrimPrefix(line[len(note):], "ktriage: "))
		case strings.HasPrefix(line, passing):
			c.Passing("%s: %s", host, strings.TrimPrefix(line[len(passing):], "ktriage: "))
		default:
			_, err = io.WriteString(c.Stdout, printable(strings.TrimPrefix(line, output)))
		}
		if err != nil {
			stdin.Close()
		}
	}
	return lines.Err()
}
