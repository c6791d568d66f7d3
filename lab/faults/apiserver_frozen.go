package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var apiServerFrozen = Fault{
	Name:  "apiserver-frozen",
	Doc:   "The only API server is frozen: it accepts connections and never responds.",
	Want:  Problem{Check: "apiserver-unreachable", Target: "apiserver(/cp-1)?"},
	Scars: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Freeze(ctx, firstAPIServer(lab).Name())
	},
	Wait: waitNoAPI,
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Thaw(ctx, firstAPIServer(lab).Name())
	},
}
