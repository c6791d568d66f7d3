package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var etcdLeaderFrozen = Fault{
	Name:  "etcd-leader-frozen",
	Doc:   "The etcd leader on cp-3 is frozen: it accepts connections and never responds. Another member has taken over.",
	Want:  etcdMemberDown.Want,
	Also:  etcdMemberDown.Also,
	Scars: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.MoveEtcdLeader(ctx, 2); err != nil {
			return err
		}
		return lab.Freeze(ctx, lab.Options.Components(cluster.Etcd)[2].Name())
	},
	Wait: frozenMember,
	Heal: thawMember,
}
