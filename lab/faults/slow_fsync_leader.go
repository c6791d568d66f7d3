package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var slowFsyncLeader = Fault{
	Name:  "slow-fsync-leader",
	Doc:   "Each fsync of the etcd leader on cp-1 takes 600 ms. The other members' disks are fine.",
	Want:  Problem{Check: "etcd-wal-fsync-slow", Target: "etcd/cp-1"},
	Scars: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.MoveEtcdLeader(ctx, 0); err != nil {
			return err
		}
		return delaySyncs(ctx, lab, lab.Options.Components(cluster.Etcd)[0])
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return waitSlowSyncs(ctx, lab, lab.Options.Components(cluster.Etcd)[0])
	},
	Heal: healSyncs,
}
