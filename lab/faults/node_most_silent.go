package faults

import (
	"context"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeMostSilent = Fault{
	Name:  "node-most-silent",
	Doc:   "All five workers, of eight nodes, stopped sending heartbeats a minute ago, which points to a shared cause.",
	Want:  Problem{Check: "nodes-mass-notready", Target: "nodes"},
	Scars: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Freeze(ctx, cluster.WorkersKubelet)
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return waitNotReady(ctx, lab, workers(lab)...)
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.Thaw(ctx, cluster.WorkersKubelet); err != nil {
			return err
		}
		return replaceUnready(ctx, lab, workers(lab)...)
	},
}

func workers(lab *cluster.Lab) []string {
	var names []string
	for i := range lab.Options.Workers {
		names = append(names, lab.Options.WorkerName(i))
	}
	return names
}
