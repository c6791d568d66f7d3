package exercise

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/prober"
)

// stagePatience is for one stage of the canary, which takes a second or two on a healthy cluster. A controller manager or
// scheduler that has restarted needs 15 seconds to get its Lease.
const stagePatience = 20 * time.Second

// Canary returns a prober that runs some stages of the canary of doctor --probe, on one node or, for "", on any.
func Canary(options prober.Options, config func() (*rest.Config, error), stages []canary.Stage, node string) *prober.Prober {
	options.Patience = stagePatience
	return &prober.Prober{Options: options, Config: config, Stages: append(slices.Clone(stages), canary.Swept), OnlyNode: node}
}

// runCanary runs the canary as the target's administrator.
func (s *Session) runCanary(ctx context.Context, t Target, stages []canary.Stage) canary.Result {
	var node string
	if t.RestartsKubelet {
		node = t.Node
	}
	config := func() (*rest.Config, error) { return t.config(Admin) }
	p := Canary(prober.Options{Namespace: metav1.NamespaceDefault}, config, stages, node)
	p.Patience = s.limit(p.Patience)
	if slices.Contains(stages, canary.Written) {
		s.writeSize = max(s.writeSize, t.largestObject(ctx))
		p.Padding = s.writeSize
	}
	if slices.Contains(stages, canary.Exposed) && t.routesClusterIPs(ctx) {
		p.Node = t.Node
		if t.hasClusterDNS() {
			p.Resolve = t.resolveService
		}
	}
	var result canary.Result
	if _, err := config(); err != nil && node != "" && t.StartTestPod != nil {
		result = t.StartTestPod(ctx, stages, node)
	} else {
		result = p.Run(ctx)
	}
	if result.Left != "" && s.Note != nil {
		s.Note("%s", result.LeftNote())
	}
	return result
}

// maxWriteSize is well below the 1 MiB that a ConfigMap can hold.
const maxWriteSize = 512 << 10

// largestObject returns the stored size of the Node or its largest pod. The kubelet must be able to write each of them again.
func (t Target) largestObject(ctx context.Context) int {
	node, _ := t.NodeObject(ctx) // other exercises report these errors
	pods, _ := t.Pods(ctx)
	size := node.Size()
	for _, pod := range pods {
		size = max(size, pod.Size())
	}
	return min(size, maxWriteSize)
}

// needLeader has the stages that wait while a restarted controller manager or scheduler acquires its Lease.
var needLeader = []canary.Stage{canary.Created, canary.Scheduled, canary.Endpoints, canary.Collected}

// canaryResult returns the result of the first stage that failed, or else of the first that was skipped.
func (s *Session) canaryResult(result canary.Result, stages []canary.Stage) error {
	var skipped error
	for _, stage := range stages {
		switch step := result.Step(stage); step.Outcome {
		case canary.Done:
		case canary.Skipped:
			if skipped == nil {
				skipped = unavailable{errors.New(step.Detail)}
			}
		default:
			err := fmt.Errorf("%s: %s", stage, step.Detail)
			if slices.Contains(needLeader, stage) && step.Seconds >= s.limit(stagePatience).Seconds() {
				return overdue{err}
			}
			return err
		}
	}
	return skipped
}
