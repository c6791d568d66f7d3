package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var etcdNospaceLatched = Fault{
	Name: "etcd-nospace-latched",
	Doc:  "etcd reached its quota. Space has been freed, but the NOSPACE alarm was not disarmed, so writes still fail.",
	Want: etcdNospace.Want,
	Lab:  withSmallQuota,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := fill(ctx, lab, 0); err != nil {
			return err
		}
		if err := alarmed(ctx, lab); err != nil {
			return err
		}
		return freeSpace(ctx, lab)
	},
	Wait: etcdNospace.Wait,
	Heal: etcdNospace.Heal,
}
