package remoteedit

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/internal/analysis/canary"
)

// A worker has no kubeconfig that may create a pod, and must never get the operator's. So it asks the near end to start
// the test pod of its edit, and gets only the outcome of each stage.

// A podRequest follows the tag [testPod].
type podRequest struct {
	// Number tells a late answer to an earlier request from the answer to this one.
	Number        int
	Cluster, Node string
	Stages        []canary.Stage
}

type podAnswer struct {
	Number int
	Steps  []canary.Step
}

// A PodStarter is a [canary.Runner] that also gets the identity of the node's cluster.
type PodStarter func(ctx context.Context, cluster string, stages []canary.Stage, node string) canary.Result

// maxTestPods is below the number of canaries beside which the prober skips another. A skipped pod would prove nothing.
const maxTestPods = 4

func (start PodStarter) limited() PodStarter {
	if start == nil {
		return nil
	}
	running := make(chan struct{}, maxTestPods)
	return func(ctx context.Context, cluster string, stages []canary.Stage, node string) canary.Result {
		running <- struct{}{}
		defer func() { <-running }()
		return start(ctx, cluster, stages, node)
	}
}

// podStages are all that a node can ask for. They create one Deployment, and delete it.
var podStages = []canary.Stage{canary.Deployed, canary.Created, canary.Scheduled, canary.Ready, canary.Collected}

// StartTestPod runs some stages of the canary on a node, with the operator's kubeconfig.
func (n *NearEnd) StartTestPod(ctx context.Context, stages []canary.Stage, node string) canary.Result {
	n.asking.Lock()
	defer n.asking.Unlock()
	n.podRequests++
	request, _ := json.Marshal(podRequest{Number: n.podRequests, Cluster: n.Cluster, Node: node, Stages: stages}) // it has only strings and a number
	fmt.Fprintf(n.out, "%s%s\n", testPod, request)
	for {
		select {
		case line := <-n.answer:
			var answer podAnswer
			if json.Unmarshal([]byte(line), &answer) == nil && answer.Number == n.podRequests {
				return canary.Result{Node: node, Steps: answer.Steps}
			}
		case <-ctx.Done():
			return canary.AllSkipped(stages, context.Cause(ctx).Error())
		}
	}
}

func (r *relay) answerPodRequest(ctx context.Context, text string, stdin io.Writer) error {
	var request podRequest
	if err := json.Unmarshal([]byte(text), &request); err != nil {
		return err
	}
	stages := slices.DeleteFunc(slices.Clone(podStages), func(s canary.Stage) bool { return !slices.Contains(request.Stages, s) })
	var result canary.Result
	switch {
	case r.startTestPod == nil:
		result = canary.AllSkipped(stages, "neither this node nor the machine that started the edit has an administrator's kubeconfig for the cluster")
	case len(validation.IsDNS1123Subdomain(request.Node)) > 0:
		result = canary.AllSkipped(stages, "the node's name is not valid")
	default:
		result = r.startTestPod(ctx, request.Cluster, stages, request.Node)
	}
	if result.Left != "" {
		r.console.Note("%s", result.LeftNote())
	}
	if slices.Contains(stages, canary.Ready) {
		r.latestPod = result.Step(canary.Ready).Outcome
	}
	return json.NewEncoder(stdin).Encode(podAnswer{request.Number, result.Steps})
}
