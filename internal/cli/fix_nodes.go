package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixNodes() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
		Use:   "nodes NAME...",
		Short: "Make the same change to several Node objects",
		Long: `Edit several Node objects as ktriage fix object edits one. A node that has the
change already is left out. One ktriage fix undo restores all of them.
It does not reopen a node that a running program, such as kured, has closed.

` + editExitCodes,
		Example: `  ktriage fix nodes w-1 w-2 --remove spec.unschedulable
  ktriage fix nodes w-1 w-2 --remove 'spec.taints[key=maintenance]'`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) == 0:
				return usererr.Usagef("expected the NAME of at least one node")
			case len(f.changes) == 0:
				return usererr.Usagef("expected --set, --remove or --append")
			}
			return a.editObjects(cmd.Context(), &f, func(c *objectedit.Cluster, _ string) (*objectedit.Edit, error) {
				return c.PlanNodes(cmd.Context(), &edit.Nodes{Names: args, Changes: f.changes})
			})
		},
	}
	f.addCluster(cmd)
	f.addChanges(cmd.Flags(), edit.Set, edit.Remove, edit.Append)
	return cmd
}
