package cli

import (
	"cmp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// editCommands are the subcommands of fix, apart from the recipes.
func (a *app) editCommands() []*cobra.Command {
	return []*cobra.Command{
		a.fixManifest(),
		a.fixKubeconfig(),
		a.fixKubeletConfig(),
		a.fixComponentConfig(),
		a.fixService(),
		a.fixCredentials(),
		a.fixRestartComponent(),
		a.fixCNI(),
		a.fixUnit(),
		a.fixObject(),
		a.fixNodes(),
		a.fixRestartWorkload(),
		a.fixEvict(),
		a.fixRetryWorkloads(),
		a.fixHelmHistory(),
		a.fixPrune(),
		a.fixEtcdRestore(),
		a.fixAdminCertificate(),
		a.fixKubeletCertificate(),
		a.fixRBACDefaults(),
		a.fixThrottle(),
		a.fixCABundle(),
		a.fixFinalizers(),
		a.fixRevert(),
		a.fixUndo(),
	}
}

const editExitCodes = `Exit codes: 0 done (the message says whether it is verified), 4 refused with
nothing changed, 5 failed or stopped (the message says whether the previous
content was restored), 64 usage error.`

// nodeCommand completes a subcommand that works on this node, or on the hosts of --ssh.
func (a *app) nodeCommand(cmd *cobra.Command) *cobra.Command {
	f := new(editFlags)
	f.addNodeEdit(cmd)
	return a.withAction(cmd, f)
}

// objectCommand completes a subcommand that needs only the API server.
func (a *app) objectCommand(cmd *cobra.Command) *cobra.Command {
	f := new(editFlags)
	f.addCluster(cmd)
	return a.withAction(cmd, f)
}

// withAction adds the flags of a subcommand's action, and makes the command apply that.
func (a *app) withAction(cmd *cobra.Command, f *editFlags) *cobra.Command {
	return a.withRun(cmd, f, func(action edit.Action) error { return a.fixer(cmd, f).Apply(cmd.Context(), action, f.hosts) })
}

func (a *app) withRun(cmd *cobra.Command, f *editFlags, run func(edit.Action) error) *cobra.Command {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	read := edit.AddFlags(own, actionOf(cmd))
	own.VisitAll(func(flag *pflag.Flag) { flag.Annotations = map[string][]string{notASetting: {"true"}} })
	cmd.Flags().AddFlagSet(own)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		action, err := read(args, f.source.Kube.Overrides.Context.Namespace)
		if err != nil {
			return usererr.Usage(usererr.Hint(err, usageHint(cmd, args)))
		}
		if err := f.check(cmd.Flags()); err != nil {
			return err
		}
		return withExitCode(run(action))
	}
	return cmd
}

// actionOf returns the subcommand of fix that a command stands for.
func actionOf(cmd *cobra.Command) string { return cmp.Or(cmd.Annotations[sameAsFix], cmd.Name()) }

func usageHint(cmd *cobra.Command, args []string) string {
	switch {
	case isRecipe(cmd) && len(args) == 1 && isInput(args[0]): // not read as one: it may be meant as a snapshot's or a plan's destination
		return "to preview the recipe on a capture, use --from " + command.Quote(args[0])
	case cmd.Name() == edit.RestoreCommand:
		return snapshotHint
	}
	return "see " + cmd.CommandPath() + " --help"
}
