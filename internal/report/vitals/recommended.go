package vitals

import (
	"cmp"

	"github.com/ktriage/ktriage/checks/etcd"
)

var recommendedSeconds = map[string]float64{"fsync p99": etcd.RecommendedFsync, "commit p99": etcd.RecommendedCommit}

// Recommended returns the value that the vital should stay under, or 0 if there is none.
func (v Vital) Recommended() float64 { return cmp.Or(recommendedSeconds[v.Name], v.Limit, v.Threshold) }

// IsHigh reports whether the vital has reached its recommended limit. A quantile in the lowest bucket may be far
// below its value, so it never has.
func (v Vital) IsHigh() bool {
	return v.Recommended() > 0 && v.Value >= v.Recommended() && v.Below == 0
}
