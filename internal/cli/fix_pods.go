package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixEvict() *cobra.Command {
	var f editFlags
	var request edit.Eviction
	cmd := &cobra.Command{
		Use:   "evict POD...",
		Short: "Move pods to other nodes, if that loses nothing",
		Long: `Evict pods one at a time, and wait until each replacement is ready.

A running pod is refused unless a ReplicaSet replaces it, its disruption budget
allows the eviction, and the replacement is admitted and fits on another node.
So is a pod with an emptyDir, a hostPath or a claim. A pod without a node may
also belong to a StatefulSet. An eviction cannot be undone.

Exit codes: 0 done, 4 refused with nothing changed, 5 stopped after an eviction,
64 usage error.`,
		Example: `  ktriage fix evict web-5f94db658d-wmf95 -n shop
  ktriage fix evict db-0 -n shop --unscheduled`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usererr.Usagef("expected the name of at least one POD")
			}
			return a.perform(cmd.Context(), &f, func(c *objectedit.Cluster, namespace string) (txn.Action, error) {
				request.Namespace = namespace
				request.Pods = args
				return c.PlanEviction(cmd.Context(), &request)
			})
		},
	}
	f.addCluster(cmd)
	cmd.Flags().BoolVar(&request.IsOfUnscheduled, "unscheduled", false, "evict only the pods that have no node")
	return cmd
}

func (a *app) fixRetryWorkloads() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
		Use:   edit.RetryCommand,
		Short: "Make controllers retry the pods that were rejected",
		Long: `A controller waits for up to 16 minutes before it retries a rejected pod. This
ends that wait for every ReplicaSet, StatefulSet, DaemonSet and Job whose pods
were rejected, in all namespaces. It sets an annotation on each, and removes it
again. It skips a workload if a dry run shows that admission would change its
spec, because that would start a rollout.

Exit codes: 0 done, 4 refused or no workload to retry, 64 usage error.`,
		Example:           "  ktriage fix " + edit.RetryCommand,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return usererr.Usagef("expected no argument")
			}
			return a.perform(cmd.Context(), &f, func(c *objectedit.Cluster, _ string) (txn.Action, error) {
				return c.PlanRetry(cmd.Context())
			})
		},
	}
	f.addCluster(cmd)
	return cmd
}

func (a *app) perform(ctx context.Context, f *editFlags, plan func(*objectedit.Cluster, string) (txn.Action, error)) error {
	c, namespace, err := a.openCluster(ctx, f)
	if err != nil {
		return edited(err)
	}
	action, err := plan(c, namespace)
	if err != nil {
		return edited(err)
	}
	return edited(a.runner(f, c.Journal).Perform(ctx, action))
}
