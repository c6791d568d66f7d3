package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeOOMKilled = Fault{
	Name:   "node-oom-killed",
	Doc:    "The API server was OOM-killed at its container's memory limit, and has not restarted.",
	Want:   Problem{Check: "host-oom", Target: "host/kube-apiserver"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.KillForMemory(ctx, firstAPIServer(lab))
	},
	Wait: waitNoAPI,
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Revive(ctx, firstAPIServer(lab))
	},
}
