package faults

import (
	"context"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// unpreempted is a little over how long ktriage lets a pod wait for those that
// it pushed out: they may be shutting down.
const unpreempted = 5*time.Minute + 10*time.Second

var pendingPreemptionStuck = Fault{
	Name:     "pending-preemption-stuck",
	Doc:      "A high-priority pod preempted another on a full node, and an orphaned finalizer keeps the victim from being deleted.",
	Want:     Problem{Target: "pods.*", Says: `(?i)finalizer|terminating`},
	Symptoms: []Problem{{Check: "scheduler-unschedulable-pods", Target: "pods"}},
	Slow:     true,
	Inject:   preempt,
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return cluster.Until(ctx, unpreempted+effectTimeout, "a pod that waits for others to be gone", func(ctx context.Context) error {
			return pendingPod(ctx, lab, "pending-preemption", unpreempted, metav1.ConditionFalse)
		})
	},
	Heal: unpreempt,
}
