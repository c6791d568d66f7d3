package cli

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/delivery"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// maxReason keeps an accepted problem to one entry of the report.
const maxReason = 200

type acceptFlags struct {
	source        sourceFlags
	node          nodeFlags
	to            delivery.Options
	reason, until string
	remove        bool
}

func (a *app) accept() *cobra.Command {
	var f acceptFlags
	cmd := &cobra.Command{
		Use:   "accept [PROBLEM]",
		Short: "Silence a known problem until it expires, gets worse or spreads",
		Long: `Accept one problem with its symptoms. It then appears only under Ignored, does
not count for the exit code, and is not announced. It is reported again when the
acceptance expires, and while it is worse or affects more than it does now.

PROBLEM is an ID, or the NAME or NAMESPACE/NAME of what has the problem.
Without it, the command lists the problems and their IDs.

The acceptance is added to your ktriage.yaml, and holds for this cluster only.
With --to-configmap it is stored beside the report of a CronJob, whose next run
uses it. The problem is then taken from that report.`,
		Example: `  ktriage accept
  ktriage accept dev/trainer --reason 'waits for the GPU nodes' --expires 30d
  ktriage accept 18e11c80 --reason 'OPS-412' --expires 2027-03-31 \
    --to-configmap ktriage/report
  ktriage accept --remove 18e11c80`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(args); err != nil {
				return err
			}
			return a.runAccept(cmd.Context(), &f, cmp.Or(args...))
		},
	}
	fs := cmd.Flags()
	f.source.add(fs, true)
	f.node.add(fs)
	f.node.addSSH(fs)
	fs.StringVar(&f.reason, "reason", "", "why the problem is accepted; reports show this `text`")
	fs.StringVar(&f.until, "expires", "", "`when` the acceptance ends: a day, a duration such as 30d or 12h, or never")
	fs.BoolVar(&f.remove, "remove", false, "remove the acceptance with this ID")
	fs.StringVar(&f.to.ConfigMap, "to-configmap", "", "store it in the ConfigMap of scheduled reports, as `NAMESPACE/NAME`")
	return cmd
}

func (f *acceptFlags) check(args []string) error {
	f.reason = strings.TrimSpace(f.reason)
	hasTerms := f.reason != "" || f.until != ""
	switch {
	case len(args) > 1:
		return usererr.Hint(usererr.Usagef("accept takes one problem, got %d arguments", len(args)), "quote the reason, and give files with --from")
	case f.remove && (len(args) == 0 || hasTerms):
		return usererr.Usagef("--remove needs an ID, and takes neither --reason nor --expires")
	case len(args) == 0 && hasTerms:
		return usererr.Hint(usererr.Usagef("name the problem to accept"), "run the command without --reason and --expires to list them")
	case len(args) == 1 && !f.remove && (f.reason == "" || f.until == ""):
		return usererr.Hint(usererr.Usagef("an acceptance needs --reason and --expires"), "for example: --reason 'waits for new nodes' --expires 30d")
	case utf8.RuneCountInString(f.reason) > maxReason || term.Clean(f.reason) != f.reason:
		return usererr.Usagef("--reason must be one line of at most %d characters", maxReason)
	case f.to.ConfigMap != "" && (len(f.source.From) > 0 || f.node.SSH.On || f.node.Only):
		return usererr.Usagef("--to-configmap uses the stored report, and cannot be used with --from, --ssh or --node")
	}
	return f.to.ParseConfigMap()
}

func (a *app) runAccept(ctx context.Context, f *acceptFlags, name string) error {
	until, err := config.ParseUntil(cmp.Or(f.until, "never"), a.Now())
	if err != nil {
		return usererr.Usagef("--expires: %w", err)
	}
	store, read, err := a.acceptanceStore(ctx, f)
	if err != nil {
		return err
	}
	if f.remove {
		if err := store.Edit(ctx, func(old []byte) ([]byte, error) { return config.WithoutAcceptance(store.String(), old, name) }); err != nil {
			return err
		}
		fmt.Fprintf(a.Stdout, "Removed the acceptance %s from %s.\n", name, store)
		return nil
	}
	rep, err := read(ctx)
	if err != nil {
		return err
	}
	if a.lacksAccess() {
		return a.failure
	}
	if rep.ReachedNothing() && len(rep.Problems) == 0 {
		return run.ErrUnreached
	}
	if name == "" {
		fmt.Fprint(a.Stdout, a.Rename(acceptanceList(a.screen(), rep)))
		return exitIfCritical(rep.Status)
	}
	problem, acceptance, err := chooseAcceptance(rep, name)
	if err != nil {
		return err
	}
	acceptance.Reason, acceptance.Expires, acceptance.From = f.reason, until, store.String()
	if f.to.ConfigMap == "" { // a file serves every cluster of the kubeconfig
		acceptance.Server = rep.Cluster.Key()
	}
	if err := store.Edit(ctx, func(old []byte) ([]byte, error) { return config.WithAcceptance(store.String(), old, acceptance) }); err != nil {
		return err
	}
	fmt.Fprint(a.Stdout, acceptedText(a.screen(), problem, acceptance))
	return nil
}

// acceptanceStore returns where acceptances go, and how to get the report whose problems can be accepted there.
func (a *app) acceptanceStore(ctx context.Context, f *acceptFlags) (acceptStore, func(context.Context) (*report.Report, error), error) {
	if f.to.ConfigMap != "" {
		d, err := delivery.Open(ctx, a.Env, &f.source.Kube, &f.to)
		if err != nil {
			return nil, nil, err
		}
		return d, d.Stored, nil
	}
	path := a.Config.WritablePath()
	if path == "" {
		return nil, nil, usererr.Hint(usererr.Usagef("there is no home directory for ktriage.yaml"), "create a file, and name it with --config")
	}
	return acceptFile(path), func(ctx context.Context) (*report.Report, error) {
		enabled, err := a.Config.Enabled(nil)
		if err != nil {
			return nil, err
		}
		outcome, err := a.Doctor(ctx, run.DoctorOptions{
			Source: f.source.options(), Node: f.node.options(), Checks: enabled, RecallOnly: true, Passes: func(run.Outcome) bool { return true },
		})
		return outcome.Report, err
	}, nil
}
