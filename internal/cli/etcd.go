package cli

import (
	"github.com/spf13/cobra"
)

func (a *app) etcd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "etcd",
		Short: "Inspect, defragment, compact and back up etcd",
		Long: `Inspect and maintain the cluster's etcd. ktriage connects with the --etcd-* flags,
the ETCDCTL_* variables or the certificates of a control-plane node. From a
workstation, --ssh goes through such a node, and --etcd-via exec runs etcdctl in
etcd's pods. Without those, status, top and perf read etcd's metrics through the
Kubernetes API or, as on managed clusters, the API servers' storage metrics.`,
		Example: `  ktriage etcd status
  ktriage etcd top --sort writes
  ktriage etcd snapshot etcd.db --ssh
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
	cmd.AddCommand(a.etcdDefrag(), a.etcdCompact(), a.etcdSnapshot(), a.etcdRelay())
	return cmd
}
