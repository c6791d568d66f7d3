package cli

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixHelmHistory() *cobra.Command {
	var f pruningFlags
	var history edit.HelmHistory
	var kept int
	cmd := &cobra.Command{
		Use:   edit.HelmHistoryCommand + " [RELEASE]",
		Short: "Delete the old revisions of Helm releases, to make room in etcd",
		Long: `Delete the superseded and failed revisions of one release, or of each release
in the namespace. The newest ones stay. So do the deployed one and the last
superseded one. No workload changes, and the deletion cannot be undone.

It reads only metadata, and works during etcd's NOSPACE alarm. Without
--timeout, it stops after 30 minutes.

Exit codes: 0 done, 4 refused or nothing to delete, 5 stopped partway,
64 usage error.`,
		Example: `  ktriage fix helm-history web -n shop
  ktriage fix helm-history --all-namespaces --history-max 10 --dry-run`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) > 1 || slices.Contains(args, ""):
				return usererr.Usagef("expected the name of one RELEASE, or no argument")
			case kept < 1:
				return usererr.Usagef("--history-max must be at least 1")
			}
			return a.prune(cmd, &f, func(c *objectedit.Cluster, namespace string) (txn.Action, error) {
				history.Release, history.Namespace = cmp.Or(args...), namespace
				return c.PlanHelmPruning(cmd.Context(), &history, kept)
			})
		},
	}
	f.addCluster(cmd)
	fs := cmd.Flags()
	fs.BoolVarP(&f.everywhere, "all-namespaces", "A", false, "include the releases of all namespaces")
	fs.BoolVar(&history.InConfigMaps, "configmaps", false, "the releases are stored in ConfigMaps, not in Secrets")
	fs.IntVar(&kept, "history-max", edit.KeptRevisions, "keep this many of the newest revisions of each release")
	for _, name := range []string{"all-namespaces", "configmaps", "history-max"} {
		_ = fs.SetAnnotation(name, notASetting, []string{"true"})
	}
	return cmd
}
