package fileedit

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
)

// endBackOff lets the kubelet start a scheduler or controller manager at once that has exited during the edit. Both exit when
// they lose their Lease while the API server or etcd restarts, and after a few edits the back-off outlasts the verification.
// Each gets one such start, so that a fault of its own keeps its log.
func (e *Edit) endBackOff(ctx context.Context, v view) {
	for _, name := range v.names() {
		holdsLease := v.role(name) == host.Scheduler || v.role(name) == host.Controllers
		hasExited := e.before[name].ok() && len(v[name].runs) > 0 && v[name].runs[0].Exited
		if holdsLease && hasExited && !slices.Contains(e.hastened, name) && !slices.Contains(e.readers(v), name) {
			e.hastened = append(e.hastened, name)
			_ = e.node.restart(ctx, name, v[name]) // otherwise the back-off ends by itself
		}
	}
}
