package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeFrozen = Fault{
	Name:   "node-frozen",
	Doc:    "The API server's process is stopped (SIGSTOP). It accepts connections and never responds.",
	Want:   Problem{Check: "host-component-frozen", Target: "host/kube-apiserver"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Freeze(ctx, firstAPIServer(lab).Name())
	},
	Wait: waitNoAPI,
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Thaw(ctx, firstAPIServer(lab).Name())
	},
}
