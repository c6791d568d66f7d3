package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/report/view/planview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

func (a *app) fix() *cobra.Command {
	var f fixFlags
	var namesRecipe bool
	cmd := &cobra.Command{
		Use:   "fix [RECIPE | FILE...]",
		Short: "Repair a problem and say whether it is gone, or run a recipe",
		Long: `On a terminal, diagnose the cluster, show the first problem and its plan, ask,
apply it and diagnose again. It ends with "fixed", "not fixed" or "cannot tell",
and offers the next problem. Without a terminal, with --yes or with files, it
only lists the steps of each problem.

--problem does the same for one problem of a report. With --yes, it applies
only the plan that the report described, and never chooses between plans.

With a recipe, show the plan, ask for confirmation and apply it. --yes skips the
question; it requires --max-stall if the plan affects the etcd leader. The plan
is saved in the state directory for apply --resume.

The commands edit a file on a node or an API object: they show the diff, ask,
verify the result and restore the previous content if it fails.

Exit codes: 0 fixed, done or nothing to do, 2 a critical problem is left,
3 cannot tell, 4 refused with nothing changed, 5 not fixed or stopped partway,
64 usage error.`,
		Example: `  ktriage fix
  ktriage fix --problem 1c0ffee5-4f2a9c-9e1b7a03c4d2
  ktriage fix etcd-defrag
  ktriage fix etcd-defrag --yes --max-stall 10s --min-interval 20h`,
		Args: func(cmd *cobra.Command, args []string) error {
			// With --yes, the argument is a mistyped recipe, and a mere list must not pass for its success.
			namesRecipe = len(args) > 0 && (f.yes || !areInputs(args))
			if namesRecipe {
				return nil
			}
			return fileArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			namesID := cmd.Flags().Changed("problem") || cmd.Flags().Changed("resume")
			onlyLists := f.yes || f.dryRun || len(f.source.From) > 0 || !a.isInteractive()
			switch {
			case namesRecipe && f.peer != "":
				return a.serveRecipe(cmd, &f, args)
			case f.node.SSH.On && slices.Equal(args, []string{remediate.MemberReplace.ID}):
				return a.replaceMemberOverSSH(cmd, &f)
			case namesRecipe:
				return a.runRecipe(cmd, &f.recipeFlags, args)
			case onlyLists && !namesID:
				return a.listRecipes(cmd, &f)
			}
			return a.fixProblems(cmd, &f)
		},
	}
	f.addReach(cmd.Flags())
	f.addVerbose(cmd.Flags())
	f.addOptions(cmd.Flags())
	f.addPreview(cmd.Flags())
	f.addDialogue(cmd.Flags())
	cmd.Flags().BoolVar(&f.yes, "yes", false, "skip the confirmation prompt")
	addPeer(cmd.Flags(), &f.peer)
	a.addClusterID(cmd.PersistentFlags())
	cmd.AddCommand(a.editCommands()...)
	return cmd
}

func (a *app) runRecipe(cmd *cobra.Command, f *recipeFlags, args []string) error {
	if name := changedFlag(cmd, isOfDialogue); name != "" {
		return usererr.Usagef("--%s cannot be used with a recipe", name)
	}
	r, err := recipe(args)
	if err != nil {
		return err
	}
	if len(f.source.From) > 0 {
		return a.preview(cmd.Context(), f, r)
	}
	if err := a.selectForRecipe(cmd, f, r); err != nil {
		return edited(err)
	}
	s, p, err := a.planRecipe(cmd, f, r)
	if err != nil {
		return err
	}
	defer s.Close()
	a.showPlan(a.Connection, p, f.verbose)
	if a.step.OnRecipeSteps != nil {
		a.step.OnRecipeSteps(len(p.Steps))
	}
	switch {
	case len(p.Steps) == 0 && a.isStep():
		return txn.ErrNoChange
	case len(p.Steps) == 0 || f.dryRun:
		return nil
	case f.yes && p.Options.MaxStall == 0 && maintain.TouchesLeader(p):
		return usererr.Hint(usererr.Usagef("--yes with a plan that touches the leader (%s) requires --max-stall", p.State.Leader),
			"such as --max-stall 10s, the default leader election renew deadline")
	case !f.yes && !a.Confirm(cmd.Context()):
		return coded{txn.ErrNotConfirmed, ExitRefused}
	}
	return a.carryOut(cmd, s, p, false)
}

// selectForRecipe goes by this node if the recipe changes its files, or if the kubeconfig does not identify a cluster.
func (a *app) selectForRecipe(cmd *cobra.Command, f *recipeFlags, r *remediate.Recipe) error {
	if r == &remediate.MemberReplace { // the node's API server may serve a database of its own
		a.wanted = a.wanted.WithoutUID()
		return a.selectNode(cmd.Context(), f, cmd.Flags().Changed(remoteedit.PeerFlag))
	}
	isKnown, err := a.selectCluster(cmd.Context(), &f.source.Kube)
	if err == nil && !isKnown && !a.wanted.IsZero() {
		return a.selectNode(cmd.Context(), f, false)
	}
	if endpoints := strings.Join(f.source.Etcd.Endpoints, ","); a.Cluster == "" && endpoints != "" {
		a.Cluster = "the etcd at " + withoutCredentials(endpoints)
	}
	return err
}

// areInputs reports whether all arguments are files. A recipe stays one even if a file has its name.
func areInputs(args []string) bool {
	return !slices.ContainsFunc(args, func(arg string) bool {
		_, isRecipe := remediate.Find(arg)
		return isRecipe || !isInput(arg)
	})
}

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
		return usererr.Hint(errors.New("no check could be evaluated, so no remediation can be suggested"),
			"ktriage doctor shows why")
	}
	if lacksAccess {
		return coded{a.failure, ExitUnknown}
	}
	planview.WriteRecipes(a.Stdout, rep)
	switch {
	case f.yes && len(rep.Problems) > 0:
		return coded{errors.New("--yes needs a recipe or the command of one plan, so nothing was changed"), ExitRefused}
	case rep.Status == checks.Critical:
		return exitCode(ExitCritical)
	}
	return nil
}
