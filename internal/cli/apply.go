package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) apply() *cobra.Command {
	var f editFlags
	var resume bool
	cmd := &cobra.Command{
		Use:   "apply PLAN.json",
		Short: "Apply a saved plan, one guarded step at a time",
		Long: `Apply a plan saved by ktriage plan or fix. Guards run on fresh data before each
step. A failed guard stops the run. So does one without an answer, if data or
quorum is at stake. After each step, ktriage waits until all members are healthy.

Ctrl-C stops between steps. --resume continues a stopped or killed run from its
journal. If objects were deleted since a plan of etcd-nospace was made, and the
database is still too full, it compacts and defragments again.
--dry-run reports whether the next step would start now.

Exit codes: 0 done, 4 refused with nothing changed, 5 stopped partway, 64 usage
error.`,
		Example: `  ktriage apply plan.json
  ktriage apply plan.json --resume`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usererr.Hint(usererr.Usagef("expected one plan, got %d arguments", len(args)),
					"make one with: "+a.Name+" plan RECIPE -o plan.json")
			}
			return withExitCode(a.onEtcd(cmd, &f.source, func() error { return a.fixer(cmd, &f).ApplyPlanFile(cmd.Context(), args[0], resume) }))
		},
	}
	f.addReach(cmd.Flags())
	f.source.addEtcdSSH(cmd.Flags())
	f.addVerbose(cmd.Flags())
	cmd.Flags().BoolVar(&resume, "resume", false, "continue a plan that was interrupted")
	return cmd
}
