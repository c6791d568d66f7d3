package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var slowFsyncFollower = Fault{
	Name: "slow-fsync-follower",
	Doc:  "Each fsync of the etcd follower on cp-3 takes 600 ms. The other two form a quorum, so only requests to that member are slow.",
	Want: Problem{Check: "etcd-wal-fsync-slow", Target: "etcd/cp-3"},
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.MoveEtcdLeader(ctx, 0); err != nil {
			return err
		}
		return delaySyncs(ctx, lab, lab.Options.Components(cluster.Etcd)[2])
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return waitSlowSyncs(ctx, lab, lab.Options.Components(cluster.Etcd)[2])
	},
	Heal: healSyncs,
}
