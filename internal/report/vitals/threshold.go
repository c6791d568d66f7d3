package vitals

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// A gauge ties a vital to the check that evaluates it.
type gauge struct {
	check     checks.ID
	threshold string  // the name of the check's threshold for a warning
	early     string  // the name of a second one, which is usually lower
	fixed     float64 // its limit, if that is not configurable
	ofQuota   bool    // the threshold is a share of the database quota
}

var gauges = map[collectors.Component]map[string]gauge{
	collectors.Etcd: {
		"fsync p99":    {check: "etcd-wal-fsync-slow", threshold: "warn", early: "early-warn"},
		"commit p99":   {check: "etcd-backend-commit-slow", threshold: "warn"},
		"peer rtt p99": {check: "etcd-peer-rtt-high", threshold: "warn"},
		"db size":      {check: "etcd-db-quota-usage", threshold: "warn", ofQuota: true},
		"pending":      {check: "etcd-proposals-pending", threshold: "warn"},
		"apply lag":    {check: "etcd-apply-lag", threshold: "warn"},
	},
	collectors.APIServer: {
		"write p99":     {check: "apiserver-write-latency-slo", threshold: "write"},
		"read p99":      {check: "apiserver-read-latency-slo", fixed: 1},
		"etcd p99":      {check: "apiserver-etcd-latency", fixed: 1},
		"datastore p99": {check: "apiserver-etcd-latency", fixed: 1},
		"error ratio":   {check: "apiserver-5xx-ratio", threshold: "warn"},
	},
}

// Check returns the check that evaluates the vital, or "".
func (v Vital) Check() checks.ID { return gauges[v.Component][v.Name].check }

// WithThresholds sets the Threshold of each vital whose check is among cs.
func WithThresholds(vs []Vital, cs []*checks.Check, tuning checks.Tuning) []Vital {
	for i, v := range vs {
		g := gauges[v.Component][v.Name]
		n := slices.IndexFunc(cs, func(c *checks.Check) bool { return c.ID == g.check })
		if n < 0 {
			continue
		}
		limit := g.fixed
		for _, t := range cs[n].Thresholds {
			value := t.Default
			if moved, ok := tuning[g.check][t.Name]; ok {
				value = moved.Value
			}
			warns := t.Name == g.threshold || t.Name == g.early
			if warns && (limit == 0 || value < limit) {
				limit = value
			}
		}
		if g.ofQuota {
			limit *= quota(vs, v.Target)
		}
		vs[i].Threshold = limit
	}
	return vs
}

// quota returns a member's database quota, or 0 if it has none.
func quota(vs []Vital, member collectors.Target) float64 {
	for _, v := range vs {
		if v.Name == "db quota" && v.Target.Is(member) {
			return max(0, v.Value)
		}
	}
	return 0
}
