package etcd

import (
	"cmp"
	_ "embed"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed cpu_high.md
var cpuHighDoc string

// CPUHigh looks for members that use all the processor time that they can get.
var CPUHigh = &checks.Check{
	ID:        "etcd-cpu-high",
	Component: collectors.Etcd,
	Title:     "every etcd member has CPU headroom",
	Doc:       cpuHighDoc,
	Observes:  condition.CPUHigh,
	Needs:     append([]collectors.Any{etcd.ProcessMetrics, cluster.Machines, cluster.Instances}, demand...),
	Remedies: []checks.Remedy{
		{
			Title:   "count slow requests by key; ranges over a whole prefix cost the most",
			Command: `{log etcd 2000} | grep 'took too long' | grep -oE 'key:\\?"[^"\\]*' | sort | uniq -c | sort -rn | head`,
			Risk:    checks.ReadOnly,
		},
		{
			Title: "check for a CPU limit",
			Command: "kubectl get pods {of etcd} -o " +
				"custom-columns='POD:.metadata.name,LIMITS:.spec.containers[*].resources.limits'",
			Risk: checks.ReadOnly,
		},
	},
	Run: cpuHigh,
}

const (
	// Source: node-mixin, NodeCPUHighUsage, which has 90% of a node for 15
	// minutes; here it is the one process.
	cpuSource = "node-mixin NodeCPUHighUsage"
	// kubeadm requests this many cores for etcd. A lower limit throttles it under any load.
	leastCores = 0.1
	// Work comes in bursts, so a quota can run out in some periods from this mean usage on (heuristic).
	burstShare = 0.25
)

func cpuHigh(p *checks.Pass) {
	for m, x := range checks.Each(p, etcd.ProcessMetrics) {
		used, of, ok := processors(p, m)
		switch {
		case reportLimit(p, m, used, x.CPU.Watched):
			continue
		case !x.CPU.Watched:
			p.Unknown(m, collectors.Gapf(collectors.NotAsked, "current CPU usage unknown: %s", x.CPU.Why))
			continue
		case !ok && m.Node == "":
			p.Nothing(m, "uses %s CPU cores; its host is not a known node", cores(used))
			continue
		case !ok:
			p.Unknown(m, collectors.Gapf(collectors.Absent, "uses %s CPU cores; neither its metrics nor its node report the capacity", cores(used)))
			continue
		}
		s := checks.OK
		if used >= fullShare*of {
			s = checks.Warning
		}
		v := p.Judge(m, s, "CPU usage is %s of %s cores over %s", cores(used), cores(of), checks.Seconds(x.CPU.Elapsed)).
			SawAmount(etcd.ProcessMetrics, "processor time", checks.CountOf(used).As("%s", cores(used)),
				checks.CountOf(fullShare*of).As("%s of %s", checks.Percent(fullShare), cores(of)), cpuSource).
			Measure(condition.Used, used/of)
		if s.Bad() {
			loaded(p, v, m)
		}
	}
}

// reportLimit reports the CPU limit of a member's pod, unless it has none or stays well below it.
func reportLimit(p *checks.Pass, m collectors.Target, used float64, measured bool) bool {
	pods, _ := checks.One(p, cluster.Instances)
	i := slices.IndexFunc(pods, func(x cluster.Instance) bool { return x.Role == cluster.RoleEtcd && x.Node == m.Node })
	if i < 0 {
		return false
	}
	quantity, err := resource.ParseQuantity(pods[i].CPULimit)
	limit := quantity.AsApproximateFloat64()
	if err != nil || limit <= 0 {
		return false
	}
	var v *checks.Verdict
	switch {
	case measured && used >= fullShare*limit:
		v = p.Warn(m, "the member is throttled by its CPU limit of %s, of which it uses %s", pods[i].CPULimit, checks.Percent(used/limit))
	case limit < leastCores:
		v = p.Warn(m, "its CPU limit of %s is below the 100m that kubeadm requests for it", pods[i].CPULimit).
			Flag(condition.Inferred)
	case measured && used >= burstShare*limit:
		v = p.Info(m, "uses %s of its CPU limit of %s", checks.Percent(used/limit), pods[i].CPULimit).
			WithEffect("bursts may be throttled").
			Flag(condition.Inferred)
	default:
		return false
	}
	v.Observes(condition.CPUThrottled).Saw(cluster.Instances, "CPU limit", pods[i].CPULimit, "none", "kubeadm's own manifests").
		OnlyRemedy(checks.Remedy{
			Title: "remove resources.limits.cpu from etcd's manifest", Command: "vi {etc manifests/etcd.yaml}",
			Risk: checks.Disruptive, Where: effect.Node, Effect: effect.EditManifest,
		})
	return true
}

// processors is how many a member uses, of how many.
func processors(p *checks.Pass, m collectors.Target) (used, of float64, ok bool) {
	x, gap := checks.Of(p, etcd.ProcessMetrics, m)
	if gap != nil {
		return 0, 0, false
	}
	used, watched := x.Busy()
	machines, _ := checks.One(p, cluster.Machines)
	of = cmp.Or(x.Processors, machines[m.Node].Processors)
	return used, of, watched && of > 0
}

// cores writes a number of processors: "0.05", "1.9", "2".
func cores(n float64) string {
	switch {
	case n == float64(int(n)):
		return strconv.Itoa(int(n))
	case n < 0.1:
		return strconv.FormatFloat(n, 'f', 2, 64)
	}
	return strconv.FormatFloat(n, 'f', 1, 64)
}
