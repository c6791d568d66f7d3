package cli

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/report/view/planview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fix() *cobra.Command {
	var f fixFlags
	cmd := &cobra.Command{
		Use:   "fix [KIND/NAME] [FILE...]",
		Short: "Repair a problem and say whether it is gone, or run a recipe",
		Long: `On a terminal, diagnose the cluster, show the first problem and its plan, ask,
apply it and test the work that had stopped. It ends with "fixed", "improved",
"not fixed" or "cannot tell", and offers the next problem. Without a terminal,
with --yes or with files, it only lists the steps of each problem. KIND/NAME
selects the problems of one object, as it does for doctor.

--problem does the same for one problem of a report, by the ID of the problem or
of its plan. With --yes, it applies only the plan that the report described,
and never chooses between plans.

With a recipe, show the plan, ask for confirmation and apply it. --yes skips the
question; it requires --max-stall if the plan affects the etcd leader. The plan
is saved in the state directory for apply --resume.

The commands edit a file on a node or an API object: they show the diff, ask,
verify the result and restore the previous content if it fails.

Exit codes: 0 fixed, done or nothing to do, 2 a critical problem is left,
3 cannot tell, 4 refused with nothing changed, 5 not fixed, only improved or
stopped partway, 64 usage error.`,
		Example: `  ktriage fix
  ktriage fix deploy/web -n shop
  ktriage fix --problem 1c0ffee5-4f2a9c-9e1b7a03c4d2
  ktriage fix etcd-defrag
  ktriage fix etcd-defrag --yes --max-stall 10s --min-interval 20h`,
		Args: func(cmd *cobra.Command, args []string) (err error) {
			if f.workload, args, err = workloadAndFiles(args); err != nil {
				return err
			}
			// With --yes, the argument is a mistyped recipe, and a mere list must not pass for its success.
			if len(args) > 0 && (f.Yes || slices.ContainsFunc(args, isNoInput)) {
				return noSuchRecipe(args)
			}
			return fileArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.checkFormat(); err != nil {
				return err
			}
			namesID := cmd.Flags().Changed("problem") || cmd.Flags().Changed("resume")
			onlyLists := f.Yes || f.DryRun || len(f.source.From) > 0 || !a.isInteractive()
			if onlyLists && !namesID {
				return a.listRecipes(cmd, &f)
			}
			return a.fixProblems(cmd, &f)
		},
	}
	f.addReach(cmd.Flags())
	f.addVerbose(cmd.Flags())
	f.addLimits(cmd.Flags())
	f.addPreview(cmd.Flags())
	f.addDialogue(cmd.Flags())
	f.addConsent(cmd.Flags())
	a.addClusterID(cmd.PersistentFlags())
	cmd.AddCommand(a.editCommands()...)
	addRecipes(cmd, a.fixRecipe)
	return cmd
}

func isNoInput(arg string) bool { return !isInput(arg) }

// listRecipes diagnoses the cluster as doctor does, and lists the steps of its problems.
func (a *app) listRecipes(cmd *cobra.Command, f *fixFlags) error {
	d, err := a.diagnosisOptions(f)
	if err != nil {
		return err
	}
	outcome, err := a.Doctor(cmd.Context(), d)
	if err != nil {
		return err
	}
	rep := outcome.Report
	a.PreferDiagnosis(rep)
	lacksAccess := a.lacksAccess()
	if run.SawNothing(rep) {
		return usererr.Hint(errors.New("no check could be evaluated, so no repair can be suggested"),
			"ktriage doctor shows why")
	}
	if lacksAccess {
		return coded{a.failure, ExitUnknown}
	}
	if f.wantsJSON() {
		err = render.JSON(a.Stdout, rep)
	} else {
		planview.WriteRecipes(a.Stdout, rep)
	}
	switch {
	case err != nil:
		return err
	case f.Yes && len(rep.Problems) > 0:
		return coded{errors.New("--yes needs a recipe or the command of one plan, so nothing was changed"), ExitRefused}
	case rep.Status == checks.Critical:
		return exitCode(ExitCritical)
	}
	return nil
}
