package setup

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

// A Limit is a capacity that settings bound.
type Limit = c.Limit

// The limits.
const (
	PodsPerNode      Limit = "pods-per-node"
	DatabaseSize     Limit = "database-size"
	RequestsInFlight Limit = "requests-in-flight"
)

// Reached is the attribute of a finding that names the Limit at which work waits, where its condition does not say.
const Reached c.Key = "limit-reached"

// limitSettings have the value that applies when they are not set. Sources: k8s.io/kubelet (config/v1beta1), k8s.io/apiserver (pkg/server) and etcd (server/storage).
var limitSettings = []struct {
	program c.Program
	names   []string
	limit   Limit
	unset   float64
}{
	{c.Kubelet, []string{"maxPods", "max-pods"}, PodsPerNode, 110},
	{c.Kubelet, []string{"podsPerCore", "pods-per-core"}, PodsPerNode, math.Inf(1)},
	{c.Etcd, []string{"quota-backend-bytes"}, DatabaseSize, 2 << 30},
	{api, []string{"max-requests-inflight"}, RequestsInFlight, 400},
	{api, []string{"max-mutating-requests-inflight"}, RequestsInFlight, 200},
}

// limitConditions show a limit to be reached.
var limitConditions = map[Limit][]c.Kind{
	DatabaseSize:     {c.DBNearQuota, c.NoSpaceAlarm},
	RequestsInFlight: {c.SeatsExhausted, c.RequestsQueued, c.LeaseRequestsQueued, c.APFRejecting, c.APIThrottling},
}

// LimitOf returns the limit that a setting bounds, and whether a change of its value allows more. An empty value is not set.
// There is no limit if the new value is not a positive number, since that has another meaning.
func LimitOf(p c.Program, setting, was, is string) (limit Limit, raised bool) {
	for _, s := range limitSettings {
		if s.program != p || !slices.Contains(s.names, strings.TrimPrefix(setting, "--")) {
			continue
		}
		bound := func(value string) float64 {
			if value == "" {
				return s.unset
			}
			n, _ := strconv.ParseFloat(value, 64) // anything else gives 0
			return n
		}
		if bound(is) > 0 {
			return s.limit, bound(was) > 0 && bound(is) >= bound(was)
		}
	}
	return "", false
}

// ShowsLimit reports whether a finding, if its condition is present, shows the limit to be reached.
func ShowsLimit(f checks.Finding, l Limit) bool {
	return slices.Contains(limitConditions[l], f.Observation.Kind) || slices.Contains(f.Values(Reached), string(l))
}

// MeasuresLimit reports whether a finding would have shown the limit to be reached.
func MeasuresLimit(f checks.Finding, l Limit) bool {
	o := f.Observation
	concerns := ShowsLimit(f, l) || (l == PodsPerNode && o.Kind == c.PodsUnschedulable)
	return concerns && !o.Logged && o.State != c.Unobserved
}
