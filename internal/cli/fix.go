package cli

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/report/view/planview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

func (a *app) fix() *cobra.Command {
	var f recipeFlags
	var onlyLists bool
	cmd := &cobra.Command{
		Use:   "fix [RECIPE | FILE...]",
		Short: "List remediations for the current findings, or run one",
		Long: `Without a recipe, diagnose the cluster or the given files and list the steps for
each of the problems. With a recipe, show the plan, ask for confirmation and
apply it. --yes skips the question; it requires --max-stall if the plan affects
the etcd leader. The plan is saved in the state directory for apply --resume.

The commands edit a file on a node or an API object: they show the diff, ask,
verify the result and restore the previous content if it fails.

Exit codes: 0 done or nothing to do, 4 refused with nothing changed, 5 stopped
partway, 64 usage error.`,
		Example: `  ktriage fix
  ktriage fix etcd-defrag
  ktriage fix etcd-defrag --yes --max-stall 10s --min-interval 20h`,
		Args: func(cmd *cobra.Command, args []string) error {
			// With --yes, the argument is a mistyped recipe, and a mere list must not pass for its success.
			if onlyLists = len(args) == 0 || (areInputs(args) && !f.yes); onlyLists {
				return fileArgs(cmd, args)
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if onlyLists {
				return a.listRecipes(cmd, &f)
			}
			r, err := recipe(args)
			if err != nil {
				return err
			}
			if len(f.source.From) > 0 {
				return a.preview(cmd.Context(), &f, r)
			}
			s, err := maintain.NewSession(cmd.Context(), a.Env, f.source.options(), f.stateDir)
			if err != nil {
				return err
			}
			defer s.Close()
			s.Verbose = f.verbose
			p, err := f.plan(cmd.Context(), s, r)
			if err != nil {
				return err
			}
			a.showPlan(a.Connection, p, f.verbose)
			switch {
			case len(p.Steps) == 0 || f.dryRun:
				return nil
			case f.yes && p.Options.MaxStall == 0 && maintain.TouchesLeader(p):
				return usererr.Hint(usererr.Usagef("--yes with a plan that touches the leader (%s) requires --max-stall", p.State.Leader),
					"such as --max-stall 10s, the default leader election renew deadline")
			case !f.yes && !a.Confirm(cmd.Context()):
				return coded{fmt.Errorf("not confirmed: nothing was changed"), ExitRefused}
			}
			return a.carryOut(cmd, s, p, false)
		},
	}
	f.addReach(cmd.Flags())
	f.addVerbose(cmd.Flags())
	f.addOptions(cmd.Flags())
	f.addPreview(cmd.Flags())
	cmd.Flags().BoolVar(&f.yes, "yes", false, "skip the confirmation prompt")
	cmd.AddCommand(a.editCommands()...)
	return cmd
}

// areInputs reports whether all arguments are files. A recipe stays one even if a file has its name.
func areInputs(args []string) bool {
	return !slices.ContainsFunc(args, func(arg string) bool {
		_, isRecipe := remediate.Find(arg)
		return isRecipe || !isInput(arg)
	})
}

// listRecipes diagnoses the cluster as doctor does, and lists the steps of its problems.
func (a *app) listRecipes(cmd *cobra.Command, f *recipeFlags) error {
	f.source.Window, f.source.Timeout = 10*time.Second, time.Minute
	enabled, err := a.Config.Enabled(nil)
	if err != nil {
		return err
	}
	node := nodeFlags{flags: cmd.Flags()}
	node.Root = f.source.HostRoot
	d := run.DoctorOptions{
		Source: f.source.options(), Node: node.options(), Checks: enabled, RecallOnly: true,
		Passes: func(run.Outcome) bool { return true },
	}
	if dir, err := maintain.ObjectJournal(a.Env, f.stateDir); err == nil {
		d.Journal = dir
	}
	outcome, err := a.Doctor(cmd.Context(), d)
	if err != nil {
		return err
	}
	rep := outcome.Report
	a.PreferDiagnosis(rep)
	lacksAccess := a.lacksAccess()
	if run.SawNothing(rep) {
		return usererr.Hint(errors.New("no check could be evaluated, so no remediation can be suggested"),
			"ktriage doctor shows why")
	}
	if lacksAccess {
		return nil
	}
	planview.WriteRecipes(a.Stdout, rep)
	return nil
}
