package fileedit

import (
	"os"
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
		case host.APIServer: // one that fails a probe may still serve, if only the clients that bypass the load balancer
			return e.before[name].running && slices.ContainsFunc(e.before.healthy(), isAccess)
		}
		return true
	}
	return e.wasSurelyDown() && !e.mayLoseData() && !slices.ContainsFunc(e.kind.readers(e.before), mustTakeTurns)
}

// wasSurelyDown is WasDown without a program that passes its probes, and whose kubeconfig has broken since it started.
// That one may still work with the content that it has loaded.
func (e *Edit) wasSurelyDown() bool {
	mayStillWork := func(name string) bool {
		in, kubeconfig := e.before[name], e.node.kubelet
		if in.pod != nil {
			kubeconfig = in.pod.OnNode(in.pod.Flag("kubeconfig"))
		}
		if !in.ok() || !e.cannotLogIn(name) {
			return false
		}
		info, err := os.Stat(e.node.resolve(kubeconfig))
		return err != nil || changeTime(info).After(e.node.startOf(e.before.role(name)).Add(startTimeError))
	}
	return e.WasDown() && !slices.ContainsFunc(e.kind.readers(e.before), mayStillWork)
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
