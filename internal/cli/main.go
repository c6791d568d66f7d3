// Package cli is the command line: flags, help and exit codes, one file per command.
// The work is done by internal/run and internal/fix.
package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/gate"
)

// An Invocation is one start of the program with all that it touches.
type Invocation struct {
	Args           []string // with the program's name
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	StdinTTY       bool
	StdoutTTY      bool
	StderrTTY      bool
	Getenv         func(string) string
	Now            func() time.Time
	Reword         func(*checks.Finding) // see run.Env; may be nil
	OnReport       func(*report.Report)  // likewise

	ownsProcess bool // and so handles its signals
	isNested    bool // it is one of several contexts
}

// Terminal is the invocation by a user's shell. It silences what libraries log
// on their own, for the whole process: it reaches the user as gaps.
func Terminal() Invocation {
	live.Quiet()
	return Invocation{
		Args: os.Args, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
		StdoutTTY: term.IsTerminal(int(os.Stdout.Fd())), StderrTTY: term.IsTerminal(int(os.Stderr.Fd())),
		StdinTTY: term.IsTerminal(int(os.Stdin.Fd())), Getenv: os.Getenv, Now: time.Now, ownsProcess: true,
	}
}

// Main runs the program and returns its exit code. Only an invocation from [Terminal] handles signals. It leaves
// them as it set them: to give them back before the process ends takes 2 ms of each start.
func Main(in Invocation) int {
	if !in.ownsProcess {
		return execute(context.Background(), in)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// A second Ctrl-C ends the program at once.
	context.AfterFunc(ctx, stop)
	return execute(ctx, in)
}

func execute(ctx context.Context, in Invocation) int {
	var unread error
	in.Args, in.Stdin, unread = sshnode.ReadPrivate(in.Args, in.Stdin)
	a := newApp(in)
	if unread != nil {
		a.PrintError(unread.Error(), "")
		return ExitUsage
	}
	defer func() { a.unregisterPatterns() }()
	defer func() { a.gate.Unlock() }()
	args := in.Args[1:]
	if a.Relayed = in.isNested || isFarEnd(args); !a.Relayed {
		a.Access = new(access.Log)
	}
	if strings.TrimSuffix(filepath.Base(in.Args[0]), ".exe") == plugin {
		args = append([]string{cobra.ShellCompRequestCmd}, args...)
	}
	var asked string
	if len(args) > 0 {
		asked = args[0]
	}
	root := a.root(asked)
	root.SetArgs(args)
	root.SetIn(in.Stdin)
	root.SetOut(in.Stdout)
	root.SetErr(in.Stderr)
	return a.finish(root.ExecuteContextC(ctx))
}

// app carries the invocation to the commands.
type app struct {
	*run.Env
	in    Invocation
	setBy map[string]string // by flag name: the flag, variable or line that set it

	failure *access.Failure // see lacksAccess

	wanted clusterid.Identity // of --cluster-id
	gate   *gate.Gate         // see sharedGate

	unregisterPatterns func()
}

func newApp(in Invocation) *app {
	return &app{in: in, unregisterPatterns: func() {}, Env: &run.Env{Version: version(), Reword: in.Reword, OnReport: in.OnReport, Console: console.Console{
		Stdin: in.Stdin, Stdout: in.Stdout, Stderr: in.Stderr, StdinTTY: in.StdinTTY, StdoutTTY: in.StdoutTTY, StderrTTY: in.StderrTTY,
		Getenv: in.Getenv, Now: in.Now, Name: programName(in.Args[0]),
	}}}
}

// programName is what the user calls the program: "ktriage" or "kubectl ktriage".
func programName(arg0 string) string {
	base := strings.TrimSuffix(filepath.Base(arg0), ".exe")
	if name, ok := strings.CutPrefix(base, "kubectl-"); ok {
		return "kubectl " + name
	}
	if base == plugin {
		return "kubectl ktriage"
	}
	return "ktriage"
}

// commands are what ktriage can do, by name.
func (a *app) commands() map[string]func() *cobra.Command {
	return map[string]func() *cobra.Command{
		"doctor": a.doctor, "report": a.report, "serve": a.serve, "render": a.render, "diff": a.diff, "vitals": a.vitals, "top": a.top, "watch": a.watch,
		"pending": a.pending, "certs": a.certs, "load": a.load, "etcd": a.etcd, "host": a.host, "capture": a.capture,
		"explain": a.explain, "checks": a.checks, "facts": a.facts, "permissions": a.permissions,
		"accept": a.accept, "fix": a.fix, "plan": a.plan, "apply": a.apply,
		"version": a.version, "docs": a.docs, "config": a.config, "options": a.options,
	}
}

// root is the program with the command that is asked for, or with all if there is none
// of that name: each has some dozens of flags.
func (a *app) root(asked string) *cobra.Command {
	root := &cobra.Command{
		Use:   "ktriage",
		Short: "Diagnose a Kubernetes control plane",
		Long: `ktriage reports what is wrong with a Kubernetes control plane, why, and what to
do. It works from a kubeconfig, etcd endpoints, a node or saved files.

fix, apply, etcd defrag and etcd compact change the cluster, after showing a
plan. --probe creates a token, and a ConfigMap, Deployment and Service that it
then deletes. etcd perf --load and host fsync-test write temporary data; report
and etcd snapshot write where their arguments say.`,
		Example: `  ktriage doctor                  # diagnose the current context
  ktriage doctor --from demo      # try it on a built-in capture
  ktriage doctor kubelet.log      # diagnose a file
  ktriage explain etcdNoLeader    # look up an alert, error or check
  ktriage doctor --help           # the most useful flags`,
		SilenceErrors:     true,
		SilenceUsage:      true,
		DisableAutoGenTag: true,
		Annotations:       map[string]string{cobra.CommandDisplayNameAnnotation: a.Name},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return stranger(cmd, args[0])
			}
			if show, _ := cmd.Flags().GetBool("version"); show {
				fmt.Fprintln(a.Stdout, "ktriage", version())
				return nil
			}
			return cmd.Help()
		},
		Args: cobra.ArbitraryArgs,
	}
	root.SetFlagErrorFunc(flagError)
	root.Flags().Bool("version", false, "show the version")
	a.addHelp(root)
	commands := a.commands()
	if command := commands[asked]; command != nil {
		root.AddCommand(command())
	} else {
		for _, command := range commands {
			root.AddCommand(command())
		}
	}
	root.PersistentFlags().String("config", "", "ktriage's configuration `file` (env KTRIAGE_CONFIG)")
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		if err := a.configure(cmd); err != nil {
			return err
		}
		a.connect(cmd)
		color, _ := cmd.Flags().GetString("color") // not every command has it
		a.NoColor = color == "never"
		return nil
	}
	root.CompletionOptions.HiddenDefaultCmd = a.Name != "ktriage" // kubectl completes its plugins
	// Cobra keeps completion functions, and with them all commands, in a global map that it never clears.
	if strings.HasPrefix(asked, cobra.ShellCompRequestCmd) {
		a.completes(root)
	}
	a.rename(root)
	return root
}

// noArgs is for commands that take none.
func noArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return usererr.Hint(usererr.Usagef("%s takes no argument, got %q", cmd.CommandPath(), args[0]), "see "+cmd.CommandPath()+" --help")
}

// Commands are all commands, for who writes them down: completions, man pages. To
// run one is Main's.
func Commands() *cobra.Command {
	a := newApp(Invocation{
		Args: []string{"ktriage"}, Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard,
		Getenv: func(string) string { return "" }, Now: time.Now,
	})
	return a.root("")
}
