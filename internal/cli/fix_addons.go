package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixCABundle() *cobra.Command {
	var f editFlags
	var renew bool
	cmd := &cobra.Command{
		Use:   "ca-bundle SERVICE",
		Short: "Make webhooks and APIServices trust a Service's certificate",
		Long: `Read the certificate that a pod behind the Service presents, and find its CA in
the Secrets of that namespace. Add the CA to every caBundle for the Service that
lacks it. If no Secret has the CA, add the presented certificate itself.

If the caBundles are right and the pods have only not loaded the certificate
from their Secret, restart their Deployment instead.

With --renew, an expired certificate that an installer has put into a Secret is
replaced with a self-signed one. A backend that writes its own is restarted.

` + editExitCodes,
		Example:           `  ktriage fix ca-bundle policy-webhook -n policy`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usererr.Usagef("expected one SERVICE")
			}
			return a.editObjects(cmd.Context(), &f, func(c *objectedit.Cluster, namespace string) (*objectedit.Edit, error) {
				return c.PlanCABundle(cmd.Context(), &edit.CABundle{Namespace: namespace, Service: args[0], Renew: renew})
			})
		},
	}
	f.addCluster(cmd)
	cmd.Flags().BoolVar(&renew, string(edit.Renew), false, "also replace the certificate, if it has expired")
	_ = cmd.Flags().SetAnnotation(string(edit.Renew), notASetting, []string{"true"})
	return cmd
}

func (a *app) fixFinalizers() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
		Use:   "finalizers NAME...",
		Short: "Remove an uninstalled controller's finalizers from deleted objects",
		Long: `Remove the named finalizers from the objects of a namespace, and from the
namespace itself, if they were deleted over a minute ago. This cannot be undone,
and it skips the controller's cleanup. Kubernetes' own finalizers are refused.

It refuses while the finalizer's controller is alive: a renewed Lease or a ready
controller pod is named after the finalizer's domain, or the client that added
the finalizer still updates the object. It needs list on all Leases and pods.

` + editExitCodes,
		Example:           `  ktriage fix finalizers backup.example.com/cleanup -n staging`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usererr.Usagef("expected the NAME of a finalizer")
			}
			return a.editObjects(cmd.Context(), &f, func(c *objectedit.Cluster, namespace string) (*objectedit.Edit, error) {
				return c.PlanFinalizers(cmd.Context(), &edit.Finalizers{Namespace: namespace, Names: args})
			})
		},
	}
	f.addCluster(cmd)
	return cmd
}
