package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
)

func (a *app) fixRBACDefaults() *cobra.Command {
	var f editFlags
	var selection edit.RBACDefaults
	cmd := &cobra.Command{
		Use:   "rbac-defaults [[KIND/]NAME...]",
		Short: "Restore the default roles and bindings",
		Long: `Create the missing default roles and bindings of Kubernetes and kubeadm, and add
the rules and subjects that they have lost. With names, restore only those.
A name without a kind selects both the role and the binding. A final * matches
the rest of a name.

It removes nothing, and never grants anonymous access. It skips an object that
is annotated rbac.authorization.kubernetes.io/autoupdate: "false". kubeadm's
bindings for administrators and joining nodes are restored only if named.

` + editExitCodes,
		Example: `  ktriage fix rbac-defaults --dry-run
  ktriage fix rbac-defaults clusterrolebinding/system:kube-scheduler`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			selection.Names = args
			return a.editObjects(cmd.Context(), &f, func(c *objectedit.Cluster, _ string) (*objectedit.Edit, error) {
				return c.PlanRBACDefaults(cmd.Context(), &selection)
			})
		},
	}
	f.addCluster(cmd)
	cmd.Flags().StringSliceVar(&selection.Except, "except", nil, "leave the roles and bindings with these `names` alone")
	return cmd
}
