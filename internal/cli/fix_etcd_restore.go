package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
)

func (a *app) fixEtcdRestore() *cobra.Command {
	f := new(editFlags)
	cmd := &cobra.Command{
		Use:   edit.RestoreCommand + " SNAPSHOT",
		Short: "Restore a snapshot on a cluster with one etcd member",
		Long: `Verify a snapshot, show what a restore loses, ask, and run the steps of
ktriage etcd restore-runbook. The old data is renamed, not deleted. The restore
stops if the member's data is newer than the snapshot, or too damaged to tell.
Repeat the command to continue a restore that has stopped.

Run it as root on the only control-plane node of a kubeadm cluster. For several
members, use ktriage etcd restore-runbook.

Exit codes: 0 restored, 4 refused with nothing changed, 5 stopped partway,
64 usage error.`,
		Example: "  ktriage fix etcd-restore /backup/etcd.db",
	}
	f.source.addReach(cmd.Flags())
	f.addConsent(cmd.Flags())
	return a.withAction(cmd, f)
}
