package fix

import (
	"context"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/prober"
	"github.com/ktriage/ktriage/remediate/exercise"
)

// Canary returns the function that tries the cluster's functions after a plan. It runs some stages of doctor --probe.
// It is nil without a kubeconfig.
func (x *Fixer) Canary(options prober.Options) func(context.Context, []canary.Stage, string) canary.Result {
	if restConfig(&x.Source.Kube) == nil {
		return nil
	}
	return func(ctx context.Context, stages []canary.Stage, node string) canary.Result {
		return exercise.Canary(options, x.Source.Kube.ToRESTConfig, stages, node).Run(ctx)
	}
}
