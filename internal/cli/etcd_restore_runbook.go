package cli

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/advise/restore"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) etcdRestoreRunbook() *cobra.Command {
	var f editFlags
	var o restore.Options
	cmd := &cobra.Command{
		Use:   "restore-runbook SNAPSHOT",
		Short: "Verify a snapshot and print the commands that restore it",
		Long: `Verify a snapshot's checksum, its pages and that it belongs to this cluster,
then print the commands that restore it on each node, as Markdown. ktriage runs
none of them. The commands stop on a node whose data is newer than the snapshot.
It is safe to print the runbook again at any step.

Run it as root on a kubeadm control-plane node. It needs neither quorum nor an
API server. While etcd has quorum, use ktriage fix etcd-member-replace instead.
If etcd has only one member, ktriage fix etcd-restore runs the commands.

Exit codes: 0 printed, 4 refused, 64 usage error.`,
		Example: `  ktriage etcd restore-runbook /backup/etcd.db > runbook.md
  ktriage etcd restore-runbook /backup/etcd.db --members cp-1`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usererr.Hint(usererr.Usagef("expected one snapshot file, got %d arguments", len(args)), snapshotHint)
			}
			runbook, err := a.fixer(cmd, &f).Runbook(cmd.Context(), args[0], o)
			if err != nil {
				return withExitCode(err)
			}
			_, err = io.WriteString(a.Stdout, runbook.Markdown())
			return err
		},
	}
	fs := cmd.Flags()
	f.source.addReach(fs)
	fs.StringVar(&f.source.HostRoot, "host-root", "", "`directory` where the node's root is mounted; SNAPSHOT is a path on the node")
	fs.StringSliceVar(&o.Members, "members", nil, "restore these `members`, as NAME or NAME=PEER_URL (default: every member, learners included)")
	fs.BoolVar(&o.SkipIdentity, "skip-identity-check", false, "accept a snapshot that is not shown to belong to this cluster")
	return cmd
}

const snapshotHint = "a running member can provide one, even without quorum: ktriage fix etcd-snapshot"
