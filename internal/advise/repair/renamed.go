package repair

import (
	"slices"
	"strings"
)

// graduated lists the flags of etcd that lost the prefix "experimental-", and gated those that became a feature gate.
// Source: go.etcd.io/etcd/server/v3 v3.6.16, embed/config.go and features/etcd_features.go.
var (
	graduated = strings.Fields(`bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-batch-limit
		compaction-sleep-interval corrupt-check-time distributed-tracing-address distributed-tracing-instance-id
		distributed-tracing-sampling-rate distributed-tracing-service-name downgrade-check-time enable-distributed-tracing
		max-learners memory-mlock peer-skip-client-san-verification snapshot-catchup-entries warning-apply-duration
		warning-unary-request-duration watch-progress-notify-interval`)
	gated = map[string]string{
		"compact-hash-check-enabled": "CompactHashCheck", "initial-corrupt-check": "InitialCorruptCheck",
		"enable-lease-checkpoint": "LeaseCheckpoint", "enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
		"stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag", "txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
	}
)

// successor returns the flag or the feature gate that took the place of a flag of etcd.
func successor(name string) (flag, gate string) {
	bare, experimental := strings.CutPrefix(name, "experimental-")
	switch {
	case !experimental:
		return "", ""
	case slices.Contains(graduated, bare):
		return bare, ""
	}
	return "", gated[bare]
}
