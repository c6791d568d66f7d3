package cli

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixObject() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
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
		RunE: func(cmd *cobra.Command, args []string) error {
			resource, name, _ := strings.Cut(strings.Join(args, ""), "/")
			switch {
			case len(args) != 1 || resource == "" || name == "":
				return usererr.Usagef("expected one RESOURCE/NAME, such as deployment/web")
			case len(f.changes) == 0:
				return usererr.Usagef("expected --set, --remove, --append or --delete")
			case len(f.changes) > 1 && slices.Contains(f.changes, edit.Change{Op: edit.Delete}):
				return usererr.Usagef("--delete cannot be combined with another change")
			case len(f.changes) > 1 && slices.ContainsFunc(f.changes, func(c edit.Change) bool { return c.Op == edit.CopyFrom }):
				return usererr.Usagef("--copy-from cannot be combined with another change")
			}
			return a.editObjects(cmd.Context(), &f, func(c *objectedit.Cluster, namespace string) (*objectedit.Edit, error) {
				return c.Plan(cmd.Context(), &edit.Object{Resource: resource, Namespace: namespace, Name: name, Changes: f.changes})
			})
		},
	}
	f.addCluster(cmd)
	f.addChanges(cmd.Flags(), edit.Set, edit.Remove, edit.Append, edit.Delete, edit.RollBack, edit.CopyFrom, edit.ExemptControlPlane)
	return cmd
}

func (a *app) fixThrottle() *cobra.Command {
	var f editFlags
	var t edit.Throttle
	cmd := &cobra.Command{
		Use:   "throttle USER",
		Short: "Limit the concurrency of one client's requests for a resource",
		Long: `Create a FlowSchema and a priority level with one share, so that these requests
of the user queue behind each other. ktriage fix undo deletes both.

` + editExitCodes,
		Example:           `  ktriage fix throttle system:serviceaccount:ci:app --verbs=list --resource=pods`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" || args[0] == "*" || len(t.Verbs) == 0 || t.Resource == "" {
				return usererr.Usagef("expected one USER, with --verbs and --resource")
			}
			t.User = args[0]
			return a.editObjects(cmd.Context(), &f, func(c *objectedit.Cluster, _ string) (*objectedit.Edit, error) {
				return c.PlanThrottle(cmd.Context(), &t)
			})
		},
	}
	f.addCluster(cmd)
	cmd.Flags().StringSliceVar(&t.Verbs, "verbs", nil, "the `verbs` to limit, such as list or update")
	cmd.Flags().StringVar(&t.Resource, "resource", "", "the `resource` of the requests")
	return cmd
}

// addCluster adds the flags of an edit that needs only the API server.
func (f *editFlags) addCluster(cmd *cobra.Command) {
	addKubeFlags(cmd.Flags(), &f.source.Kube)
	hideCredentials(cmd.Flags())
	f.addStateDir(cmd.Flags())
	f.addTransaction(cmd.Flags())
}

func (a *app) editObjects(ctx context.Context, f *editFlags, plan func(*objectedit.Cluster, string) (*objectedit.Edit, error)) error {
	c, namespace, err := a.openCluster(ctx, f)
	if err != nil {
		return edited(err)
	}
	e, err := plan(c, namespace)
	if err != nil {
		return edited(err)
	}
	if err := a.acceptRisk(ctx, f, e.Risk); err != nil {
		return edited(err)
	}
	r := a.runner(f, c.Journal)
	_, r.UndoFlags, _ = strings.Cut(a.Connection.Command("ktriage fix undo"), "fix undo")
	return edited(r.Run(ctx, e.Entry, e))
}

// acceptRisk makes sure that a person decides on the risk of a rollback. A single edit asks after its preview, which names it.
func (a *app) acceptRisk(ctx context.Context, f *editFlags, risk string) error {
	if risk == "" || f.dryRun {
		return nil
	}
	if f.yes || (a.isStep() && !a.Decide(ctx, risk+"; roll back all the same?")) {
		return usererr.Hint(errors.New("it was not rolled back: "+risk),
			"read the log of its pods; if the older image can use the data, run the command on a terminal and without --yes")
	}
	return nil
}
