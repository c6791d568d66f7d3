package faults

import (
	"context"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeCertsExpired = Fault{
	Name:   "node-certs-expired",
	Doc:    "All of kubeadm's certificates expired yesterday. After a reboot the API server cannot reach etcd, and etcd's members reject each other.",
	Want:   Problem{Check: "cert-files-expiring", Target: "certificates/.*"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.Renew(-24 * time.Hour); err != nil {
			return err
		}
		return restart(ctx, lab, firstEtcd(lab), firstAPIServer(lab))
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return waitSays(ctx, lab, firstEtcd(lab), "certificate has expired")
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.Renew(oneYear); err != nil {
			return err
		}
		return restart(ctx, lab, lab.Options.Components()...)
	},
}
