package fix

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/remoteedit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// onNodes calls local, here or on each host of --ssh. remote has the action's own arguments. undo is set if it is one.
func (x *Fixer) onNodes(ctx context.Context, remote remoteedit.Command, undo *edit.Undo, local func(context.Context) error) error {
	if x.Peer == "" && len(x.hosts) > 0 {
		return x.onHosts(ctx, remote, undo)
	}
	if x.Peer != "" {
		ctx, x.nearEnd = remoteedit.Serve(ctx, &x.Console)
	}
	err := x.selectNode(ctx, x.Peer != "")
	if err == nil {
		err = local(ctx)
	}
	if errors.Is(err, errNoEdit) {
		x.reportVerified()
	}
	if x.Peer != "" && (errors.Is(err, txn.ErrNoChange) || errors.Is(err, errNoEdit)) {
		return nothingOnNode(err.Error())
	}
	return err
}

// reportVerified tells the near end of --ssh, if there is one, that it may go on to the next node.
func (x *Fixer) reportVerified() {
	if x.nearEnd != nil {
		x.nearEnd.Verified()
	}
}

// onHosts is the near end of --ssh.
func (x *Fixer) onHosts(ctx context.Context, remote remoteedit.Command, undo *edit.Undo) error {
	args := slices.Concat(remote.Args, x.commonFlags(), []string{"--timeout=" + x.timeout().String()})
	if x.AllowSingleMember {
		args = append(args, "--"+edit.SingleMemberFlag)
	}
	for _, name := range x.SkippedExercises {
		args = append(args, "--skip-exercise="+string(name))
	}
	if x.EditID != "" {
		args = append(args, "--"+EditIDFlag+"="+x.EditID)
	}
	if undo != nil && (undo.ID != "" || undo.List) && !x.isStep() { // only the right node has an edit's ID
		x.Cluster = "that of " + strings.Join(x.hosts, ", ")
		args = append(args, x.farEndFlags()...)
	} else {
		args = append(args, x.selectHosts(ctx)...)
	}
	onlyReads := x.DryRun || (undo != nil && undo.List)
	remote.Admit = func(ctx context.Context) (err error) {
		if undo == nil {
			err = admission{Fixer: x}.CheckHalt(ctx)
		}
		if err != nil || onlyReads {
			return err
		}
		return admission{Fixer: x, isUndo: undo != nil}.Lock(ctx)
	}
	remote.Args = args
	remote.Brief = x.Brief
	remote.MayBatch = x.isStep()
	remote.StartTestPod = x.testPodsForHosts()
	remote.Operator = x.operator()
	remote.OnUnverified = x.step.OnUnverified
	remote.OnOutage = x.step.OnOutage
	policy := remoteedit.Ask
	switch {
	case x.ContinueUnverified:
		policy = remoteedit.Continue
	case x.Yes:
		policy = remoteedit.Stop
	}
	return remoteedit.Run(ctx, x.Console, x.hosts, remote, onlyReads, policy)
}

// EditIDFlag passes [Options.EditID] to the far end of --ssh.
const EditIDFlag = "plan-edit"

// commonFlags returns the flags that every far end takes.
func (x *Fixer) commonFlags() (flags []string) {
	if x.Yes {
		flags = append(flags, "--yes")
	}
	if x.DryRun {
		flags = append(flags, "--dry-run")
	}
	return flags
}

// askOverSSH returns a function that runs a subcommand of fix on a host. The subcommand changes nothing, and prints its answer in base64.
func askOverSSH(subcommand string, args ...string) func(ctx context.Context, host string) ([]byte, error) {
	client := sshnode.Client{Binary: sshnode.Self(), Command: "fix " + subcommand, Args: args, Limit: time.Minute, Logins: sshnode.NewGate()}
	return func(ctx context.Context, host string) ([]byte, error) { return ask(ctx, client, host) }
}

func ask(ctx context.Context, client sshnode.Client, host string) ([]byte, error) {
	var answer []byte
	exit, gap := client.Run(ctx, host, func(_ io.WriteCloser, stdout io.Reader) (err error) {
		answer, err = io.ReadAll(io.LimitReader(stdout, 1<<20))
		return err
	})
	switch message := strings.TrimPrefix(strings.TrimSpace(exit.Stderr), "Error: "); {
	case gap != nil:
		return nil, usererr.Hint(fmt.Errorf("%s: %w", host, gap), gap.Remedy)
	case exit.Code == remoteedit.ExitNothing:
		return nil, unneeded(host + ": " + message)
	case exit.Code != 0:
		return nil, fmt.Errorf("%s: %s", host, message)
	}
	return base64.StdEncoding.DecodeString(string(answer))
}

// unneeded is a host's reason for [txn.ErrNoChange].
type unneeded string

func (u unneeded) Error() string { return string(u) }
func (unneeded) Unwrap() error   { return txn.ErrNoChange }
