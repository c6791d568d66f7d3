package cli

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/maintain/exercise"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/maintain/sequence"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// addNodes adds the flags of what edits a node's files.
func (f *editFlags) addNodes(fs *pflag.FlagSet) {
	fs.StringSliceVar(&f.hosts, "ssh", nil, "run on these `hosts`, one at a time, with ssh and sudo -n")
	fs.BoolVar(&f.opts.AllowSmall, "allow-single-member", false, "restart a healthy etcd member with fewer than three voting members; all clients pause")
	fs.BoolVar(&f.continueUnverified, "continue-unverified", false, "with --ssh, go on to the next host after a change that could not be verified")
	_ = fs.SetAnnotation("continue-unverified", notASetting, []string{"true"})
	fs.Func("skip-exercise", "skip the tests with these `names`, which the preview lists; the edit then ends as not verified", f.addSkipped)
	_ = fs.SetAnnotation("skip-exercise", notASetting, []string{"true"})
	addPeer(fs, &f.peer)
}

func addPeer(fs *pflag.FlagSet, host *string) {
	fs.StringVar(host, remoteedit.PeerFlag, "", "be the far end of --ssh, on this `host`")
	_ = fs.MarkHidden(remoteedit.PeerFlag)
}

func (f *editFlags) addSkipped(names string) error {
	for name := range strings.SplitSeq(names, ",") {
		if !slices.Contains(exercise.Names(), exercise.Name(name)) {
			return fmt.Errorf("want one of %v", exercise.Names())
		}
		f.skip = append(f.skip, exercise.Name(name))
	}
	return nil
}

// checkNodes validates the flags of an edit on nodes.
func (f *editFlags) checkNodes(cmd *cobra.Command) error {
	switch i := slices.IndexFunc(f.hosts, func(h string) bool { return !sshnode.Valid(h) }); {
	case f.timeout <= 0:
		return usererr.Usagef("--timeout must be positive")
	case i >= 0:
		return usererr.Usagef("--ssh: %q is not HOST, USER@HOST or ssh://HOST:PORT", f.hosts[i])
	case cmd.Flags().Changed("ssh") && len(f.hosts) == 0:
		return usererr.Usagef("--ssh names no host")
	case f.source.HostRoot != "" && len(f.hosts) > 0:
		return usererr.Usagef("--host-root and --ssh cannot be used together")
	}
	return nil
}

// onNodes calls local, here or on each host of --ssh. remote has the command's own arguments and flags.
func (a *app) onNodes(cmd *cobra.Command, f *editFlags, remote remoteedit.Command, local func(context.Context) error) error {
	ctx := cmd.Context()
	if err := f.checkNodes(cmd); err != nil {
		return err
	}
	onThisNode := func(ctx context.Context) error {
		if err := a.selectNode(ctx, &f.recipeFlags, f.peer != ""); err != nil {
			return err
		}
		return local(ctx)
	}
	switch {
	case f.peer != "":
		ctx, f.nearEnd = remoteedit.Serve(ctx, &a.Console)
		err := onThisNode(ctx)
		if errors.Is(err, errNoEdit) {
			f.nearEnd.Verified()
		}
		if errors.Is(err, txn.ErrNoChange) || errors.Is(err, errNoEdit) {
			return coded{errors.New(err.Error()), remoteedit.ExitNothing}
		}
		return edited(err)
	case len(f.hosts) == 0:
		return edited(onThisNode(ctx))
	}
	args := append(slices.Clone(remote.Args), "--timeout="+f.timeout.String())
	for _, name := range []string{"yes", "dry-run", "allow-single-member", "keep", "list"} {
		if on, _ := cmd.Flags().GetBool(name); on {
			args = append(args, fmt.Sprint("--", name))
		}
	}
	for _, name := range f.skip {
		args = append(args, "--skip-exercise="+string(name))
	}
	if f.editID != "" {
		args = append(args, "--"+sequence.EditIDFlag+"="+f.editID)
	}
	isUndo, onlyReads := cmd.Name() == "undo", f.dryRun || cmd.Flags().Changed("list")
	if isUndo && (cmd.Flags().NArg() > 0 || cmd.Flags().Changed("list")) && !a.isStep() { // only the right node has an edit's ID
		a.Cluster = "that of " + strings.Join(f.hosts, ", ")
		args = append(args, a.farEndFlags()...)
	} else {
		args = append(args, a.selectHosts(ctx, &f.source.Kube, f.hosts)...)
	}
	remote.Admit = func(ctx context.Context) (err error) {
		if !isUndo {
			err = a.api.CheckHalt(ctx)
		}
		if err != nil || onlyReads {
			return err
		}
		return a.api.Lock(ctx)
	}
	remote.Name, remote.Args = "fix "+cmd.Name(), args
	remote.OnUnverified = a.step.OnUnverified
	remote.OnOutage = a.step.OnOutage
	policy := remoteedit.Ask
	switch {
	case f.continueUnverified:
		policy = remoteedit.Continue
	case f.yes:
		policy = remoteedit.Stop
	}
	return edited(remoteedit.Run(ctx, a.Console, f.hosts, remote, onlyReads, policy))
}

// askOverSSH runs a subcommand of fix that changes nothing on a host, and prints its answer in base64.
func askOverSSH(ctx context.Context, host string, subcommand edit.Kind, args ...string) ([]byte, error) {
	self, _ := os.Executable() // a node that needs it reports the error
	client := sshnode.Client{
		Binary:  sshnode.BinaryAt(self, runtime.GOOS+"/"+runtime.GOARCH),
		Command: "fix " + string(subcommand),
		Args:    args,
		Limit:   time.Minute,
	}
	var answer []byte
	exit, gap := client.Run(ctx, host, func(_ io.WriteCloser, stdout io.Reader) (err error) {
		answer, err = io.ReadAll(io.LimitReader(stdout, 1<<20))
		return err
	})
	switch message := strings.TrimPrefix(strings.TrimSpace(exit.Stderr), "Error: "); {
	case gap != nil:
		return nil, usererr.Hint(fmt.Errorf("%s: %w", host, gap), gap.Remedy)
	case exit.Code == remoteedit.ExitNothing:
		return nil, fmt.Errorf("%w on %s: %s", remoteedit.ErrNothingToDo, host, message)
	case exit.Code != 0:
		return nil, fmt.Errorf("%s: %s", host, message)
	}
	return base64.StdEncoding.DecodeString(string(answer))
}
