package run

import (
	"context"

	"github.com/ktriage/ktriage/collectors"
)

// withoutAPIServerMetrics is the source of a node whose workstation reaches the API. Serving its metrics is the most
// expensive thing that a run asks of an API server, and the workstation has them.
func withoutAPIServerMetrics(src collectors.Source) collectors.Source {
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		if r.IsAPIServerScrape() {
			return nil, collectors.Gapf(collectors.OutOfScope, "the main ktriage run reads the API servers' metrics")
		}
		return src.Fetch(ctx, r)
	})
}
