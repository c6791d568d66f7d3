package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
)

func (a *app) fixObject() *cobra.Command {
	return a.objectCommand(&cobra.Command{
		Use:   "object RESOURCE/NAME",
		Short: "Edit or delete an API object, verify, and restore it on failure",
		Long: `Show the diff of a server-side dry run, ask, and apply it unless the object has
changed. The changed fields are restored if the change does not hold, a rollout
fails, or something that worked stops working. A new image that has started is
not rolled back without a question, because it may have migrated a database.
The preview says if an undo restores only the text. --delete takes only
configuration that has no dependents.

` + editExitCodes,
		Example: `  ktriage fix object deployment/web -n shop --set spec.replicas=0
  ktriage fix object node/w-1 --remove 'spec.taints[key=maintenance]'
  ktriage fix object validatingwebhookconfiguration/policy --delete`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixThrottle() *cobra.Command {
	return a.objectCommand(&cobra.Command{
		Use:   "throttle USER",
		Short: "Limit the concurrency of one client's requests for a resource",
		Long: `Create a FlowSchema and a priority level with one share, so that these requests
of the user queue behind each other. ktriage fix undo deletes both.

` + editExitCodes,
		Example:           `  ktriage fix throttle system:serviceaccount:ci:app --verbs=list --resource=pods`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixNodes() *cobra.Command {
	return a.objectCommand(&cobra.Command{
		Use:   "nodes NAME...",
		Short: "Make the same change to several Node objects",
		Long: `Edit several Node objects as ktriage fix object edits one. A node that has the
change already is left out. One ktriage fix undo restores all of them.
It does not reopen a node that a running program, such as kured, has closed.

` + editExitCodes,
		Example: `  ktriage fix nodes w-1 w-2 --remove spec.unschedulable
  ktriage fix nodes w-1 w-2 --remove 'spec.taints[key=maintenance]'`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixRestartWorkload() *cobra.Command {
	return a.objectCommand(&cobra.Command{
		Use:   "restart-workload RESOURCE/NAME",
		Short: "Replace the pods of a workload, and verify the rollout",
		Long: `Restart a Deployment, DaemonSet or StatefulSet as kubectl rollout restart does.
The rollout is verified, and rolled back on failure, as by ktriage fix object.

` + editExitCodes,
		Example:           `  ktriage fix restart-workload daemonset/kube-proxy -n kube-system`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixEvict() *cobra.Command {
	return a.objectCommand(&cobra.Command{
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
	})
}

func (a *app) fixRetryWorkloads() *cobra.Command {
	return a.objectCommand(&cobra.Command{
		Use:   edit.RetryCommand,
		Short: "Make controllers retry the pods that were rejected",
		Long: `A controller waits for up to 16 minutes before it retries a rejected pod. This
ends that wait for every ReplicaSet, StatefulSet, DaemonSet and Job whose pods
were rejected, or that lacks pods despite its status, in all namespaces. It sets
an annotation on each, and removes it again. It skips a workload if a dry run
shows that admission would change its spec, because that would start a rollout.
It does the same for each Terminating namespace whose deletion has failed, and
for each unbound PersistentVolumeClaim of a pod that has no node.

Exit codes: 0 done, 4 refused or no workload to retry, 64 usage error.`,
		Example:           "  ktriage fix " + edit.RetryCommand,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixHelmHistory() *cobra.Command {
	return a.objectCommand(&cobra.Command{
		Use:   edit.HelmHistoryCommand + " [RELEASE]",
		Short: "Delete the old revisions of Helm releases, to make room in etcd",
		Long: `Delete the superseded and failed revisions of one release, or of each release
in the namespace. The newest ones stay. So do the deployed one and the last
superseded one. No workload changes.

It first saves the revisions in the state directory, and prints the command that
creates them again. It works during etcd's NOSPACE alarm. Without --timeout, it
stops after 30 minutes.

Exit codes: 0 done, 4 refused or nothing to delete, 5 stopped partway,
64 usage error.`,
		Example: `  ktriage fix helm-history web -n shop
  ktriage fix helm-history --all-namespaces --history-max 10 --dry-run`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixPrune() *cobra.Command {
	return a.objectCommand(&cobra.Command{
		Use:   edit.PruneCommand + " RESOURCE",
		Short: "Delete finished Jobs or a scanner's reports, to make room in etcd",
		Long: `Delete finished Jobs with their pods, or the reports that a scanner keeps about
other objects. It first saves them in the state directory, and prints the
command that creates them again. A Job comes back suspended, with the ConfigMaps
and Secrets that it owned. Its pods and their logs are not saved.

Jobs need --prefix or --cronjob. Of those with like names, the newest three
stay. So do those that Helm, a GitOps tool or an operator manages, because they
would run again, and those that own a PersistentVolumeClaim. A report is deleted
only if it has an owner reference. Objects with a finalizer stay.

After deleting Jobs, it waits up to 5 minutes until their pods are gone and the
other Jobs have their status, so that a compaction can follow. It can delete
during etcd's NOSPACE alarm, but no controller works then. Run it again with
--wait-only after the alarm. Without --timeout, it stops after 30 minutes.

Exit codes: 0 done, 4 refused or nothing to delete, 5 stopped partway,
64 usage error.`,
		Example: `  ktriage fix prune jobs --prefix import- -n shop
  ktriage fix prune policyreports --all-namespaces --dry-run`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixRBACDefaults() *cobra.Command {
	return a.objectCommand(&cobra.Command{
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
	})
}

func (a *app) fixCABundle() *cobra.Command {
	return a.objectCommand(&cobra.Command{
		Use:   "ca-bundle SERVICE",
		Short: "Make webhooks and APIServices trust a Service's certificate",
		Long: `Read the certificate that a pod behind the Service presents, and find its CA in
the Secrets of that namespace. Add the CA to every caBundle for the Service that
lacks it. If no Secret has the CA, add the presented certificate itself. Remove
the earlier CAs that nothing uses.

If the caBundles are right and the pods have only not loaded the certificate
from their Secret, restart their Deployment instead.

With --renew, an expired certificate that an installer has put into a Secret is
replaced with a self-signed one. A backend that writes its own is restarted.

` + editExitCodes,
		Example:           `  ktriage fix ca-bundle policy-webhook -n policy`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixFinalizers() *cobra.Command {
	return a.objectCommand(&cobra.Command{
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
	})
}
