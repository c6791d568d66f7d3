package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixRestartWorkload() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
		Use:   "restart-workload RESOURCE/NAME",
		Short: "Replace the pods of a workload, and verify the rollout",
		Long: `Restart a Deployment, DaemonSet or StatefulSet as kubectl rollout restart does.
The rollout is verified, and rolled back on failure, as by ktriage fix object.

` + editExitCodes,
		Example:           `  ktriage fix restart-workload daemonset/kube-proxy -n kube-system`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			resource, name, _ := strings.Cut(strings.Join(args, ""), "/")
			if len(args) != 1 || resource == "" || name == "" {
				return usererr.Usagef("expected one RESOURCE/NAME, such as deployment/web")
			}
			plan := func(c *objectedit.Cluster, namespace string) (*objectedit.Edit, error) {
				return c.PlanRollout(cmd.Context(), &edit.Rollout{Resource: resource, Namespace: namespace, Name: name})
			}
			return a.editObjects(cmd.Context(), &f, plan)
		},
	}
	f.addCluster(cmd)
	return cmd
}
