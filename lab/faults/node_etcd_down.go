package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeEtcdDown = Fault{
	Name:   "node-etcd-down",
	Doc:    "The node's etcd was killed, so the API server cannot reach etcd.",
	Want:   Problem{Check: "host-component-down", Target: "host/etcd"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Kill(ctx, firstEtcd(lab))
	},
	Wait: waitNoAPI,
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Revive(ctx, firstEtcd(lab))
	},
}
