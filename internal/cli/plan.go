package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/report/view/planview"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

func (a *app) plan() *cobra.Command {
	var f recipeFlags
	var out string
	cmd := &cobra.Command{
		Use:   "plan RECIPE",
		Short: "Show the steps of a remediation and save them for review",
		Long: `Show each step of a recipe with its reason and its effect on clients. -v adds
its manual command and its safety checks. The cluster is not changed.

-o saves the plan for ktriage apply, which refuses it on another cluster, after
a change of members, leader or alarms, or after an hour.

Exit codes: 0 planned or nothing to do, 4 refused, 64 usage error.`,
		Example: `  ktriage plan etcd-defrag -o plan.json && ktriage apply plan.json
  ktriage plan etcd-defrag --rule 'fragmentation > 0.3' --members cp-2`,
		RunE: func(cmd *cobra.Command, args []string) error {
			r, err := recipe(args)
			if err != nil {
				return err
			}
			if slices.Contains(render.Formats(), out) {
				a.Note("-o %s names a file here, not a format; -o - prints the plan as JSON", out)
			}
			if len(f.source.From) > 0 {
				if out != "" {
					return usererr.Usagef("a preview from a capture cannot be saved with -o")
				}
				return a.preview(cmd.Context(), &f, r)
			}
			s, p, err := a.planRecipe(cmd, &f, r)
			if err != nil {
				return err
			}
			defer s.Close()
			if out == "-" {
				b, err := maintain.PlanJSON(p)
				if err != nil {
					return err
				}
				_, err = a.Stdout.Write(b)
				return err
			}
			a.showPlan(a.Connection, p, f.verbose)
			if out == "" || f.dryRun {
				return nil
			}
			if err := maintain.SavePlan(out, p); err != nil {
				return fmt.Errorf("write plan: %w", err)
			}
			a.Note("wrote %s; apply it with: %s", out, a.Connection.Command("ktriage apply "+command.Quote(out)))
			return nil
		},
	}
	f.addReach(cmd.Flags())
	f.addVerbose(cmd.Flags())
	f.addOptions(cmd.Flags())
	f.addPreview(cmd.Flags())
	cmd.Flags().StringVarP(&out, "output", "o", "", "also write the plan to `FILE`, as JSON; - writes that to standard output and nothing else")
	return cmd
}

func (a *app) showPlan(conn command.Connection, p *remediate.Plan, verbose bool) {
	fmt.Fprint(a.Stdout, planview.Text(a.screen(), conn, p, verbose))
}
