package fileedit

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// checkDrained refuses a risk to the node's pods while one of them has something to lose.
func (e *Edit) checkDrained(ctx context.Context, r risk) error {
	// Without this repair the node stays NotReady, and all of its pods are evicted.
	if e.kubeletFailsOn(ctx, r.Change) {
		return nil
	}
	pods, err := e.runningPods(ctx)
	if err != nil {
		return fmt.Errorf("the node's pods could not be listed: %w", err)
	}
	if r.Harm == setup.RestartsContainers {
		pods = slices.DeleteFunc(pods, runningPod.survivesRestart)
	}
	return refuseStakes(pods, "save that data and drain the node first")
}

// refuseStakes returns an error that names a pod with something to lose, or nil.
func refuseStakes(pods []runningPod, hint string) error {
	pods = slices.DeleteFunc(pods, func(p runningPod) bool { return p.stake() == "" })
	if len(pods) == 0 {
		return nil
	}
	err := fmt.Errorf("pod %s has %s", pods[0], pods[0].stake())
	if len(pods) > 1 {
		err = fmt.Errorf("%w (%d pods of this node are at risk)", err, len(pods))
	}
	return usererr.Hint(err, hint)
}

// kubeletFailsOn reports whether the kubelet is down, with an error that names a setting or its present value.
func (e *Edit) kubeletFailsOn(ctx context.Context, change setup.Change) bool {
	return !e.before[kubelet].ok() && restore.ErrorNames(errorIn(e.node.kubeletLog(ctx)), change)
}

// checkReadmission finds pods that run only because they were admitted before the node's labels changed.
func (e *Edit) checkReadmission(ctx context.Context) error {
	node, err := e.api(ctx).NodeObject(ctx)
	pods, runtimeErr := e.runningPods(ctx)
	isAtStake := runtimeErr != nil || slices.ContainsFunc(pods, func(p runningPod) bool { return p.stake() != "" })
	if err = cmp.Or(err, runtimeErr); err != nil && isAtStake {
		unknown := safety.Unknown{
			Subject: "whether the pods still match the node's labels", Cause: err, Cost: safety.Data,
			Worst:  "a restarted kubelet terminates those that do not",
			Access: "let the kubelet's kubeconfig or admin.conf read the Node, or drain the node first",
		}
		// A node that is NotReady loses all its pods, unless the edit repairs that.
		if !e.before[access(e.node.kubelet)].ok() || !e.before[runtime].ok() {
			unknown.Cost = safety.Recoverable
		}
		return e.cannotTell(unknown)
	}
	pods = slices.DeleteFunc(pods, func(p runningPod) bool {
		if p.object == nil {
			return true
		}
		matches, _ := nodeaffinity.GetRequiredNodeAffinity(p.object).Match(&node) // the API server has validated it
		return matches
	})
	if err := refuseStakes(pods, "restore the node's labels, or save that data and delete the pod first"); err != nil {
		return fmt.Errorf("a restarted kubelet terminates the pods whose node selector or affinity no longer matches "+
			"the node: %w", err)
	}
	return nil
}
