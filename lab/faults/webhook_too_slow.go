package faults

import (
	"context"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
)

var webhookTooSlow = Fault{
	Name: "webhook-too-slow",
	Doc:  "A fail-closed admission webhook exceeds its timeout of two seconds on every call. No pod can be created.",
	Want: Problem{Check: "webhook-failing-closed", Target: "webhooks/.*/guard"},
	Or:   []Problem{{Check: "webhook-slow", Target: "webhooks/.*/guard"}},
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		ca, err := guardBackend(ctx, lab, time.Minute)
		if err != nil {
			return err
		}
		if err := guardPods(ctx, lab, ca, 2); err != nil {
			return err
		}
		if err := deploy(ctx, lab, "refused", 2, "10m"); err != nil {
			return err
		}
		return writePods(ctx, lab)
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		if err := rejected("refused")(ctx, lab); err != nil {
			return err
		}
		return waitWebhook(ctx, lab)
	},
	Heal: webhookNoService.Heal,
}
