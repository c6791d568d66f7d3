package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/advise/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/model/staticetcd/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixEtcdRestore() *cobra.Command {
	var f sourceFlags
	var o restore.Options
	var yes, dryRun, discardsWrites bool
	cmd := &cobra.Command{
		Use:   edit.RestoreCommand + " SNAPSHOT",
		Short: "Restore a snapshot on a cluster with one etcd member",
		Long: `Verify a snapshot, show what a restore loses, ask, and run the steps of
ktriage etcd restore-runbook. The old data is renamed, not deleted. The restore
stops if the member's data is newer than the snapshot. Repeat the command to
continue a restore that has stopped.

Run it as root on the only control-plane node of a kubeadm cluster. For several
members, use ktriage etcd restore-runbook.

Exit codes: 0 restored, 4 refused with nothing changed, 5 stopped partway,
64 usage error.`,
		Example: "  ktriage fix etcd-restore /backup/etcd.db",
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.HostRoot != "" {
				return usererr.Usagef("a restore does not work under --host-root")
			}
			a.wanted = a.wanted.WithoutUID() // the present database may have lost it
			if err := a.selectNode(cmd.Context(), &recipeFlags{source: f}, false); err != nil {
				return refused(err)
			}
			runbook, err := a.runbook(cmd, &f, args, o)
			if err != nil {
				return err
			}
			blocks, err := runbook.LocalBlocks()
			if err != nil {
				return refused(usererr.Hint(err, "print the commands for each node: ktriage etcd restore-runbook "+command.Quote(runbook.Path)))
			}
			if runbook.IsComplete() {
				if !dryRun {
					if err := maintain.RunRestore(cmd.Context(), blocks[len(blocks)-1:], false, a.Stdout); err != nil {
						err := fmt.Errorf("this snapshot is restored, but the API server is not ready: %v", err)
						return coded{usererr.Hint(err, "ktriage doctor shows why"), ExitStopped}
					}
				}
				err := errors.New("this snapshot has already been restored here, so nothing was changed")
				return refused(usererr.Hint(err, "to restore it once more, first run: rm "+unfinished.RecordFile))
			}
			discardsWrites = discardsWrites || a.Getenv(restore.DiscardVariable) == "yes"
			fmt.Fprint(a.Stdout, restorePreview(runbook, discardsWrites))
			switch {
			case dryRun:
				return nil
			case os.Geteuid() != 0:
				return refused(errors.New("the restore needs root"))
			case !yes && !a.Confirm(cmd.Context()):
				return coded{txn.ErrNotConfirmed, ExitRefused}
			}
			if err := cmp.Or(a.api.CheckHalt(cmd.Context()), a.api.Lock(cmd.Context())); err != nil {
				return refused(err)
			}
			if err := maintain.RunRestore(cmd.Context(), blocks, discardsWrites, a.Stdout); err != nil {
				return coded{err, ExitStopped}
			}
			fmt.Fprintln(a.Stdout, "restored, and the API server is ready; run "+a.Name+" doctor, and then save a new snapshot")
			return nil
		},
	}
	fs := cmd.Flags()
	f.addReach(fs)
	fs.BoolVar(&dryRun, "dry-run", false, "show what would be done, and do nothing")
	fs.BoolVar(&yes, "yes", false, "skip the confirmation prompt")
	fs.BoolVar(&discardsWrites, "discard-local-writes", false, "restore although the member has writes that the snapshot lacks")
	fs.BoolVar(&o.SkipIdentity, "skip-identity-check", false, "accept a snapshot that is not shown to belong to this cluster")
	for _, name := range []string{"discard-local-writes", "skip-identity-check"} {
		_ = fs.SetAnnotation(name, notASetting, []string{"true"})
	}
	return cmd
}

func restorePreview(runbook *restore.Runbook, discardsWrites bool) string {
	lines := append(runbook.Summary(),
		"WARNING: The restore discards every write made after the snapshot. The Kubernetes API is down until it ends, and workloads keep running.")
	if discardsWrites {
		lines = append(lines, "WARNING: The steps will not stop for newer data, because you have accepted its loss.")
	}
	return strings.Join(lines, "\n") + "\n"
}
