package fix

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/live/prober"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/gate"
	"github.com/ktriage/ktriage/remediate/remoteedit"
)

// Canary returns the function that tries the cluster's functions after a plan. It runs some stages of doctor --probe.
// It is nil without a kubeconfig.
func (x *Fixer) Canary(options prober.Options) canary.Runner {
	if restConfig(&x.Source.Kube) == nil {
		return nil
	}
	return func(ctx context.Context, stages []canary.Stage, node string) canary.Result {
		return exercise.Canary(options, x.Source.Kube.ToRESTConfig, stages, node).Run(ctx)
	}
}

// testPodStarter returns what starts the test pod of an edit on a worker. It is nil without a kubeconfig for the node's cluster.
func (x *Fixer) testPodStarter() canary.Runner {
	switch {
	case x.nearEnd != nil:
		return x.nearEnd.StartTestPod
	case x.api == nil:
		return nil
	}
	return canaryThrough(x.api)
}

// testPodsForHosts is for the near end of --ssh. Without x.api, the hosts have not compared their cluster with the kubeconfig's.
func (x *Fixer) testPodsForHosts() remoteedit.PodStarter {
	api, isCompared := x.api, x.api != nil
	if !isCompared {
		config := restConfig(&x.Source.Kube)
		if config == nil {
			return nil
		}
		api = x.Gate.API(config)
	}
	start, trusted := canaryThrough(api), api.Trusted()
	return func(ctx context.Context, cluster string, stages []canary.Stage, node string) canary.Result {
		if own, _ := clusterid.Parse(cluster); !isCompared && !trusted.Is(own) {
			return canary.AllSkipped(stages, "the kubeconfig is not known to be for this node's cluster")
		}
		return start(ctx, stages, node)
	}
}

// canaryThrough keeps to one cluster, although the kubeconfig's context may be switched during an edit.
func canaryThrough(api *gate.API) canary.Runner {
	return func(ctx context.Context, stages []canary.Stage, node string) canary.Result {
		options := prober.Options{Namespace: metav1.NamespaceDefault}
		return exercise.Canary(options, func() (*rest.Config, error) { return api.Config(), nil }, stages, node).Run(ctx)
	}
}
