package session

import (
	"cmp"
	"context"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/remediate"
)

// Preview makes a plan from a capture taken at the given time. It uses no state
// directory, and the plan is only for display.
func Preview(ctx context.Context, src collectors.Source, at time.Time, r *remediate.Recipe, o remediate.Options) (*remediate.Plan, error) {
	if r == &remediate.SaveSnapshot || r == &remediate.NoSpace || r.ChangesMembership() {
		o.File = cmp.Or(o.File, "/var/lib/ktriage/snapshots/etcd.db")
	}
	snap := collectors.Collect(ctx, src, at, r.Window, collectors.Options{}, r.Facts(o, at)...).Snapshot
	return r.Preview(snap, o)
}
