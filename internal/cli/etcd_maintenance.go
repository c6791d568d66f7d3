package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/run/delivery"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// sameAsFix is the annotation of a command that is another name for a subcommand of fix. Its value is that subcommand.
const sameAsFix = "ktriage.dev/same-as-fix"

func (a *app) etcdDefrag() *cobra.Command {
	cmd, _ := a.maintenance(&remediate.Defrag, &cobra.Command{
		Use:   "defrag",
		Short: "Shrink the members' database files, one at a time",
		Example: `  ktriage etcd defrag --compact --ssh
  ktriage etcd defrag --yes --max-stall 10s --min-interval 20h`,
	})
	return cmd
}

func (a *app) etcdCompact() *cobra.Command {
	cmd, _ := a.maintenance(&remediate.CompactHistory, &cobra.Command{
		Use:   "compact",
		Short: "Drop the history that is older than --keep",
		Example: `  ktriage etcd compact
  ktriage etcd compact --keep 30m`,
	})
	return cmd
}

func (a *app) etcdSnapshot() *cobra.Command {
	cmd, f := a.maintenance(&remediate.SaveSnapshot, &cobra.Command{
		Use:   "snapshot [FILE|DIRECTORY]",
		Short: "Save a snapshot on this machine, and verify its hash",
		Example: `  ktriage etcd snapshot etcd.db --ssh
  ktriage etcd snapshot /backup --retain 7 --announce --yes`,
	})
	announces := cmd.Flags().Bool("announce", false, "if it fails, create a Warning Event, and post to $KTRIAGE_WEBHOOK_URL if that is set")
	_ = cmd.Flags().SetAnnotation("announce", notASetting, []string{"true"})
	withFlags := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) == 0:
		case args[0] == "save" || args[0] == "status" || args[0] == "restore": // etcdctl's subcommands
			return usererr.Hint(usererr.Usagef("etcd snapshot has no subcommand %q", args[0]), snapshotCommands)
		case len(args) > 1 || cmd.Flags().Changed("file"):
			return usererr.Hint(usererr.Usagef("expected one file, but got also %s", command.Quote(args[len(args)-1])),
				"the host of --ssh needs an equals sign: --ssh=HOST")
		default:
			if err := cmd.Flags().Set("file", args[0]); err != nil {
				return err
			}
		}
		if unreliable := delivery.CheckBackupAnnouncement(a.Env); *announces && unreliable != nil {
			a.warn(unreliable)
		}
		err := withFlags(cmd, nil)
		if isDryRun, _ := cmd.Flags().GetBool("dry-run"); err != nil && *announces && !isDryRun {
			for _, failure := range delivery.AnnounceFailedBackup(cmd.Context(), a.Env, &f.source.Kube, cmd.Flag("file").Value.String(), exitCodeOf(err)) {
				a.warn(failure)
			}
		}
		return err
	}
	return cmd
}

const snapshotCommands = "ktriage etcd snapshot FILE saves one, ktriage doctor FILE checks it, and ktriage fix etcd-restore FILE restores it"

// maintenance completes a subcommand of etcd that runs a recipe, as ktriage fix does.
func (a *app) maintenance(r *remediate.Recipe, cmd *cobra.Command) (*cobra.Command, *editFlags) {
	cmd.Annotations = map[string]string{sameAsFix: string(r.ID)}
	cmd.Long = cmd.Short + ". This is the same as ktriage fix " + string(r.ID) + ".\n\n" + r.Doc + "\n\n" + recipeExitCodes
	a.addClusterID(cmd.Flags())
	f := recipeFlags(cmd)
	return a.fixRecipe(cmd, f), f
}

const recipeExitCodes = `Exit codes: 0 done or nothing to do, 4 refused with nothing changed, 5 stopped
partway, 64 usage error.`
