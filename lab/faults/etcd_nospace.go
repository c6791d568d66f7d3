package faults

import (
	"context"
	"errors"
	"fmt"

	"github.com/ktriage/ktriage/lab/cluster"
)

var etcdNospace = Fault{
	Name: "etcd-nospace",
	Doc:  "etcd has reached its quota of 32 MiB and rejects writes. Leases cannot be renewed, so all leaders step down.",
	Want: Problem{Check: "etcd-nospace-alarm", Target: "etcd"},
	Lab:  withSmallQuota,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		return fill(ctx, lab, 0)
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		if err := alarmed(ctx, lab); err != nil {
			return err
		}
		return cluster.Until(ctx, effectTimeout, "expired leases", func(ctx context.Context) error {
			return errors.Join(leaseExpired(ctx, lab, cluster.ControllerManager), leaseExpired(ctx, lab, cluster.Scheduler))
		})
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		if err := freeSpace(ctx, lab); err != nil {
			return fmt.Errorf("make space: %w", err)
		}
		_, err := lab.Etcdctl(ctx, "alarm", "disarm")
		return err
	},
}
