package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeEtcdGone = Fault{
	Name:   "node-etcd-gone",
	Doc:    "etcd's manifest was moved away, as for a restore, and the kubelet has stopped etcd.",
	Want:   Problem{Check: "host-manifest-missing", Target: "host/etcd"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := firstEtcd(lab).RemoveManifest(); err != nil {
			return err
		}
		return lab.Kill(ctx, firstEtcd(lab))
	},
	Wait: waitNoAPI,
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		if err := firstEtcd(lab).WriteManifest(); err != nil {
			return err
		}
		return lab.Revive(ctx, firstEtcd(lab))
	},
}
