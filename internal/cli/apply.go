package cli

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

func (a *app) apply() *cobra.Command {
	var f recipeFlags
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
			file, err := os.Open(args[0])
			if err != nil {
				return usererr.Usage(usererr.Hint(err, "make one with: "+a.Name+" plan RECIPE -o plan.json"))
			}
			p, err := remediate.Read(file)
			file.Close()
			if err != nil {
				return coded{fmt.Errorf("%s: %w", args[0], err), ExitRefused}
			}
			s, err := maintain.NewSession(cmd.Context(), a.Env, f.source.options(), f.stateDir)
			if err != nil {
				return err
			}
			defer s.Close()
			s.Verbose = f.verbose
			if len(p.Steps) == 0 || f.dryRun {
				a.showPlan(a.Connection, p, f.verbose)
			}
			switch {
			case len(p.Steps) == 0:
				return nil
			case f.dryRun:
				return refused(s.Rehearse(cmd.Context(), p, resume))
			}
			return a.carryOut(cmd, s, p, resume)
		},
	}
	f.addReach(cmd.Flags())
	f.addVerbose(cmd.Flags())
	cmd.Flags().BoolVar(&resume, "resume", false, "continue a plan that was interrupted")
	return cmd
}

func (a *app) carryOut(cmd *cobra.Command, s *maintain.Session, p *remediate.Plan, resume bool) error {
	if a.step.OnRecipePlan != nil {
		if err := a.step.OnRecipePlan(s.PlanFile(p)); err != nil {
			return refused(err)
		}
	}
	if err := s.Apply(cmd.Context(), p, resume); err != nil {
		if !resume {
			return refused(err)
		}
		next := s.Replan(cmd.Context(), p, err)
		if next == nil {
			return refused(err)
		}
		a.Note("etcd has changed since this plan was made, so a new plan compacts and defragments again")
		a.showPlan(a.Connection, next, s.Verbose)
		return a.carryOut(cmd, s, next, false)
	}
	fmt.Fprintf(a.Stdout, "done: %s, %s\n", p.Recipe, checks.Count(len(p.Steps), "step"))
	return nil
}
