package fileedit

import (
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/remediate/txn"
)

// MayRunTogether implements txn.Replica. Taking turns protects the replicas that work, so it is needless for a
// stateless component that is down. Expired etcd members cannot even recover without each other.
func (e *Edit) MayRunTogether() bool {
	if e.IsRescue() {
		return true
	}
	mustTakeTurns := func(name string) bool {
		switch e.before.role(name) {
		case host.Scheduler, host.Controllers:
			return false
		case host.APIServer: // one that fails a probe may still serve
			return e.before[name].running && e.before[access(e.node.kubelet)].ok()
		}
		return true
	}
	return e.WasDown() && !e.mayLoseData() && !slices.ContainsFunc(e.kind.readers(e.before), mustTakeTurns)
}

// mayLoseData reports whether the edit reaches etcd, or has any hazard, even one that its guards have accepted.
func (e *Edit) mayLoseData() bool {
	affected := e.kind.readers(e.before)
	switch k := e.kind.(type) {
	case *credentialsEdit: // a running etcd reads its certificates for each connection
		affected = slices.Concat(affected, k.awaited)
	case *manifestEdit: // such an edit may not be rolled back
		if len(k.holdWarnings(txn.Forward)) > 0 || changesMinorVersion(k.pod(txn.Back), k.pod(txn.Forward)) {
			return true
		}
	}
	if e.restartsKubelet() || e.restartsRuntime() { // they start the static pods
		affected = e.before.names()
	}
	isEtcd := func(name string) bool { return e.before.role(name) == host.Etcd }
	return e.hasRisks || len(e.unchecked) > 0 || slices.ContainsFunc(affected, isEtcd)
}
