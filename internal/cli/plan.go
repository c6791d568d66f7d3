package cli

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/session"
)

func (a *app) plan() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "plan RECIPE",
		Short: "Show the steps of a recipe and save them for review",
		Long: `Show each step of a recipe with its reason and its effect on clients. -v adds
its manual command and its safety checks. The cluster is not changed.

-o saves the plan for ktriage apply, which refuses it on another cluster, after
a change of members, leader or alarms, or after an hour.

Exit codes: 0 planned or nothing to do, 4 refused, 64 usage error.`,
		Example: `  ktriage plan etcd-defrag -o plan.json && ktriage apply plan.json
  ktriage plan etcd-defrag --rule 'fragmentation > 0.3' --members cp-2`,
		RunE: func(_ *cobra.Command, args []string) error { return noSuchRecipe(args) },
	}
	var unused editFlags // these flags may precede the recipe's name
	unused.addReach(cmd.Flags())
	unused.addVerbose(cmd.Flags())
	unused.addPreview(cmd.Flags())
	addRecipeOptions(cmd.Flags(), new(edit.RecipeOptions))
	addPlanOutput(cmd.Flags())
	addRecipes(cmd, a.planRecipe)
	return cmd
}

func addPlanOutput(fs *pflag.FlagSet) *string {
	return fs.StringP("output", "o", "", "also write the plan to `FILE`, as JSON; - writes that to standard output and nothing else")
}

// planRecipe completes the subcommand of plan for a recipe.
func (a *app) planRecipe(cmd *cobra.Command, f *editFlags) *cobra.Command {
	out := addPlanOutput(cmd.Flags())
	return a.withRun(cmd, f, func(action edit.Action) error {
		if slices.Contains(render.Formats(), *out) {
			a.Note("-o %s names a file here, not a format; -o - prints the plan as JSON", *out)
		}
		return a.onEtcd(cmd, &f.source, func() error { return writePlan(cmd.Context(), a.fixer(cmd, f), action.(*edit.Recipe), *out) })
	})
}

func writePlan(ctx context.Context, x *fix.Fixer, recipe *edit.Recipe, out string) error {
	if len(x.Source.From) > 0 {
		if out != "" {
			return usererr.Usagef("a preview from a capture cannot be saved with -o")
		}
		return x.PreviewRecipe(ctx, recipe)
	}
	s, p, err := x.PlanRecipe(ctx, recipe)
	if err != nil {
		return err
	}
	defer s.Close()
	if out == "-" {
		b, err := session.PlanJSON(p)
		if err == nil {
			_, err = x.Stdout.Write(b)
		}
		return err
	}
	if err := x.ShowPlan(p); err != nil || out == "" || x.DryRun {
		return err
	}
	if err := session.SavePlan(out, p); err != nil {
		return fmt.Errorf("write plan: %w", err)
	}
	x.Note("wrote %s; apply it with: %s", out, x.Connection.Command("ktriage apply "+command.Quote(out)))
	return nil
}
