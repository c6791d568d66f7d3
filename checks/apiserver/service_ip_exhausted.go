package apiserver

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed service_ip_exhausted.md
var serviceIPExhaustedDoc string

// ServiceIPExhausted looks for ranges from which Services will soon get nothing.
var ServiceIPExhausted = &checks.Check{
	ID:        "apiserver-service-ip-exhausted",
	Component: collectors.APIServer,
	Title:     "ClusterIPs and NodePorts are available",
	Doc:       serviceIPExhaustedDoc,
	Observes:  condition.ServiceIPsExhausted,
	Needs:     []collectors.Any{apiserver.ServicePools},
	Remedies: []checks.Remedy{
		{
			Title:   "count Services by namespace",
			Command: "kubectl get services -A --no-headers | awk '{print $1}' | sort | uniq -c | sort -rn | head",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check whether the cluster supports adding a ServiceCIDR (1.33 and later)",
			Command: "kubectl api-resources --api-group=networking.k8s.io",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "delete unused Services, or add a second range with a ServiceCIDR object",
			Risk:  checks.Disruptive,
		},
	},
	Thresholds: []*checks.Threshold{poolWarnAt},
	Run:        serviceIPExhausted,
}

const (
	// No public source: the check ends at warning.
	poolWarn   = 0.20
	poolSource = "heuristic"
)

var poolWarnAt = checks.NewThreshold("warn", checks.InRatio, poolWarn, "of the addresses that are left", poolSource)

func serviceIPExhausted(p *checks.Pass) {
	for t, pools := range checks.Each(p, apiserver.ServicePools) {
		var worst string
		left, s := 2.0, checks.OK
		for _, name := range slices.Sorted(maps.Keys(pools)) {
			x := pools[name]
			if x.Free+x.Used <= 0 {
				continue
			}
			if share := x.Free / (x.Free + x.Used); share < left {
				worst, left = name, share
			}
		}
		if worst == "" {
			p.Nothing(t, "no allocator metrics yet")
			continue
		}
		x := pools[worst]
		if left < p.At(poolWarnAt) {
			s = checks.Warning
		}
		effect := ""
		for _, name := range slices.Sorted(maps.Keys(pools)) {
			if n := pools[name].Failed.Window; n > 0 && pools[name].Free == 0 {
				s, effect = checks.Warning, fmt.Sprintf("allocation failed for %s during the run", checks.Count(n, "Service"))
			}
		}
		diagnosis := ""
		if x.Free == 0 {
			diagnosis = "Service range is full, and " // as the API server's error has it
		}
		v := p.Judge(t, s, "%s%.0f of %.0f %s are left", diagnosis, x.Free, x.Free+x.Used, pool(worst)).
			WithEffect("%s", effect).
			Record(apiserver.ServicePools, checks.Measurement{
				Field: "left", Value: checks.RatioOf(left), Limit: checks.RatioOf(p.At(poolWarnAt)), Floor: true, Source: poolSource,
			}).Number("left", left)
		if s.Bad() && x.Free > 0 {
			v.Observes(condition.Hazard)
		}
	}
}

// pool names what a pool holds.
func pool(name string) string {
	if name == apiserver.NodePorts {
		return name
	}
	return "ClusterIPs of " + name
}
