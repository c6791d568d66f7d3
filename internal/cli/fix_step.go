package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/maintain/sequence"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// passedToSteps are the flags that a step gets from the plan's command, besides those of the connection.
// None of them changes what a step does to the cluster.
var passedToSteps = []string{
	"config", "state-dir", "verbose", "request-timeout", "max-qps", "max-in-flight", "node-name", "etcd-password", "timeout",
	"max-stall", "settle", "settle-timeout", "allow-single-member", "allow-down", "quota-backend-bytes", "continue-unverified",
}

// unattendedStall limits the pause of a recipe that nobody has previewed.
func unattendedStall(args command.Args) string {
	if args.Is("fix", "etcd-nospace") { // no Lease can be renewed anyway, and a database of 8 GiB takes 90s
		return "2m"
	}
	return "10s" // the default leader election renew deadline
}

func (a *app) isStep() bool { return a.step.Proxy != nil }

// engine runs each step of a plan as its own command would run, in this process.
func (a *app) engine(parent *cobra.Command, f *recipeFlags) sequence.Engine {
	return func(ctx context.Context, call sequence.Call) (sequence.Result, error) {
		step := a.forStep(call, f.verbose)
		defer func() { step.unregisterPatterns() }()
		defer a.EraseProgress()
		if sequence.RunsRecipe(call.Args) { // it takes the Lease itself
			a.gate.Unlock()
		}
		root := step.root(call.Args[0])
		cmd, _, err := root.Find(call.Args)
		if err != nil {
			return sequence.Refused, err
		}
		root.SetArgs(a.stepArgs(parent, cmd, call, f.yes || call.IsUnseen))
		root.SetOut(step.Stdout)
		root.SetErr(step.Stderr)
		err = root.ExecuteContext(ctx)
		result := resultOf(err)
		if notes, isErased := step.Stderr.(*progressWriter); isErased && err != nil && call.Args.Has("ssh") {
			err = fmt.Errorf("%w%s", err, notes.sinceLastStage)
		}
		return result, err
	}
}

func (a *app) forStep(call sequence.Call, isVerbose bool) *app {
	env := *a.Env
	env.Access = nil
	env.Proxy = call.Proxy
	env.Stdout = call.Stdout
	env.StdoutTTY = false
	if a.ShowsProgress() && !isVerbose && !sequence.RunsRecipe(call.Args) {
		env.Stderr = &progressWriter{to: &a.Console}
		env.StderrTTY = false
	}
	return &app{Env: &env, in: a.in, step: call, gate: a.sharedGate(), unregisterPatterns: func() {}}
}

func (a *app) stepArgs(parent, cmd *cobra.Command, call sequence.Call, isUnattended bool) command.Args {
	connection := a.Connection
	if call.Args.Has("ssh") { // each node has its own root
		connection = connection.Without("host-root")
	}
	args := connection.Add(call.Args)
	accepts := func(name string) bool { return cmd.Flag(name) != nil && !args.Has(name) }
	for _, name := range passedToSteps {
		if flag := parent.Flag(name); flag != nil && flag.Changed && accepts(name) {
			args = args.With("--" + name + "=" + flag.Value.String())
		}
	}
	if isUnattended && accepts("max-stall") {
		args = args.With("--max-stall=" + unattendedStall(args))
	}
	if call.EditID != "" && accepts(sequence.EditIDFlag) {
		args = args.With("--" + sequence.EditIDFlag + "=" + call.EditID)
	}
	return args
}

func resultOf(err error) sequence.Result {
	if err == nil {
		return sequence.Changed
	}
	if failure, failed := errors.AsType[*txn.Failure](err); failed && failure.Restored {
		return sequence.Restored
	}
	if exitCodeOf(err) == ExitStopped {
		return sequence.Stopped
	}
	isOneOf := func(targets ...error) bool {
		return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
	}
	if isOneOf(txn.ErrAbsent, txn.ErrPartNoChange, errNoChange) {
		return sequence.Inapplicable
	}
	if isOneOf(txn.ErrNoChange, remoteedit.ErrNothingToDo, maintain.ErrCarriedOut, errNoEdit) {
		return sequence.Unneeded
	}
	return sequence.Refused
}

// A progressWriter shows each note of a step in the terminal's progress line.
type progressWriter struct {
	to *console.Console
	// sinceLastStage has the notes that have followed the last stage of an edit, each after a newline.
	// A node sends its error as such notes.
	sinceLastStage string
}

var stageNote = lazyregexp.New(`^(\S+: )?edit \S+: [a-z]+: `)

func (w *progressWriter) Write(b []byte) (int, error) {
	note := strings.TrimPrefix(strings.TrimSuffix(string(b), "\n"), "ktriage: ")
	if stageNote().MatchString(note) {
		w.sinceLastStage = ""
	} else {
		w.sinceLastStage += "\n" + note
	}
	line, _, _ := strings.Cut(note, "\n")
	w.to.ProgressNote("%s", line)
	return len(b), nil
}
