package fix

import (
	"context"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/prober"
)

// canaryPatience is for one stage. A controller manager or scheduler that has restarted needs 15 seconds to get its Lease.
const canaryPatience = 20 * time.Second

// Canary returns the function that tries the cluster's functions after a plan. It runs some stages of doctor --probe.
func (x *Fixer) Canary(options prober.Options) func(context.Context, []canary.Stage, string) canary.Result {
	options.Patience = canaryPatience
	return func(ctx context.Context, stages []canary.Stage, node string) canary.Result {
		if restConfig(&x.Source.Kube) == nil {
			return canary.Result{}
		}
		p := prober.Prober{Options: options, Config: x.Source.Kube.ToRESTConfig, Stages: append(stages, canary.Swept), OnlyNode: node}
		return p.Run(ctx)
	}
}
