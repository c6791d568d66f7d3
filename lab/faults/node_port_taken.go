package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

const squatter = "haproxy"

var nodePortTaken = Fault{
	Name:   "node-port-taken",
	Doc:    "A load balancer on the node took port 6443 while the API server was down.",
	Want:   Problem{Check: "host-port-taken", Target: "host/kube-apiserver"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.Kill(ctx, firstAPIServer(lab)); err != nil {
			return err
		}
		if err := lab.Occupy(ctx, squatter, 0, ":6443"); err != nil {
			return err
		}
		err := cluster.Until(ctx, effectTimeout, "the load balancer to have the port", func(ctx context.Context) error {
			_, err := lab.Read(ctx, 0, "http://127.0.0.1:6443/")
			return err
		})
		if err != nil {
			return err
		}
		return lab.Revive(ctx, firstAPIServer(lab))
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return waitSays(ctx, lab, firstAPIServer(lab), "address already in use")
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.StopHelper(ctx, squatter); err != nil {
			return err
		}
		return restart(ctx, lab, firstAPIServer(lab))
	},
}
