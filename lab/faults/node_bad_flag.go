package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeBadFlag = Fault{
	Name:   "node-bad-flag",
	Doc:    "The API server's manifest has a removed flag, so it exits at every start.",
	Want:   Problem{Check: "host-flag-refused", Target: "host/kube-apiserver"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Reconfigure(ctx, firstAPIServer(lab), map[string]string{"insecure-port": "0"})
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return waitSays(ctx, lab, firstAPIServer(lab), "unknown flag")
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error { return restart(ctx, lab, firstAPIServer(lab)) },
}
