package cli

import (
	"cmp"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// pruningTime is enough for the tens of thousands of objects that fill a database.
const pruningTime = 30 * time.Minute

// pruningFlags are those of the commands that delete many objects.
type pruningFlags struct {
	editFlags
	everywhere bool
}

// prune performs such a deletion. The plan gets an empty namespace for all namespaces.
func (a *app) prune(cmd *cobra.Command, f *pruningFlags, plan func(c *objectedit.Cluster, namespace string) (txn.Action, error)) error {
	if f.everywhere && cmd.Flags().Changed("namespace") {
		return usererr.Usagef("--namespace and --all-namespaces cannot be used together")
	}
	if !cmd.Flags().Changed("timeout") {
		f.timeout = pruningTime
	}
	return a.perform(cmd.Context(), &f.editFlags, func(c *objectedit.Cluster, namespace string) (txn.Action, error) {
		if f.everywhere {
			return plan(c, "")
		}
		return plan(c, cmp.Or(namespace, "default"))
	})
}

func (a *app) fixPrune() *cobra.Command {
	var f pruningFlags
	var selection edit.Pruning
	cmd := &cobra.Command{
		Use:   edit.PruneCommand + " RESOURCE",
		Short: "Delete finished Jobs or a scanner's reports, to make room in etcd",
		Long: `Delete finished Jobs with their pods, or the reports that a scanner keeps about
other objects. The deletion cannot be undone.

Jobs need --prefix or --cronjob. Of those with like names, the newest three
stay. So do those that Helm, a GitOps tool or an operator manages, because they
would run again, and those that own a PersistentVolumeClaim. A report is deleted
only if it has an owner reference. Objects with a finalizer stay.

It works during etcd's NOSPACE alarm. Without --timeout, it stops after 30
minutes.

Exit codes: 0 done, 4 refused or nothing to delete, 5 stopped partway,
64 usage error.`,
		Example: `  ktriage fix prune jobs --prefix import- -n shop
  ktriage fix prune policyreports --all-namespaces --dry-run`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return usererr.Usagef("expected one RESOURCE, such as jobs or policyreports")
			}
			return a.prune(cmd, &f, func(c *objectedit.Cluster, namespace string) (txn.Action, error) {
				selection.Resource, selection.Namespace = args[0], namespace
				return c.PlanPruning(cmd.Context(), &selection)
			})
		},
	}
	f.addCluster(cmd)
	fs := cmd.Flags()
	fs.BoolVarP(&f.everywhere, "all-namespaces", "A", false, "include the objects of all namespaces")
	fs.StringVar(&selection.Prefix, "prefix", "", "only the objects whose names begin with this `text`")
	fs.StringVar(&selection.CronJob, "cronjob", "", "only the Jobs of the CronJob with this `name`")
	for _, name := range []string{"all-namespaces", "prefix", "cronjob"} {
		_ = fs.SetAnnotation(name, notASetting, []string{"true"})
	}
	return cmd
}
