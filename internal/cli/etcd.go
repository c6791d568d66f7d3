package cli

import (
	"github.com/spf13/cobra"
)

func (a *app) etcd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "etcd",
		Short: "Inspect, defragment, compact and back up etcd",
		Long: `Inspect and maintain the cluster's etcd. ktriage connects with the --etcd-* flags,
the ETCDCTL_* variables or the certificates of a control-plane node. Without those
it reads etcd's metrics through the Kubernetes API. If that fails too, as on
managed clusters, it shows the API servers' storage metrics and says so.`,
		Example: `  ktriage etcd status
  ktriage etcd top --sort writes
  ktriage etcd snapshot etcd.db
  ktriage etcd defrag --compact`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return stranger(cmd, args[0])
			}
			return cmd.Help()
		},
	}
	cmd.AddCommand(a.etcdStatus(), a.etcdTop(), a.etcdPerf(), a.etcdRestoreRunbook())
	cmd.AddCommand(a.etcdDefrag(), a.etcdCompact(), a.etcdSnapshot())
	return cmd
}
