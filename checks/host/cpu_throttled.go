package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"path"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

//go:embed cpu_throttled.md
var cpuThrottledDoc string

// CPUThrottled checks that no control-plane component is CPU-throttled.
var CPUThrottled = &checks.Check{
	ID:        "host-cpu-throttled",
	Component: collectors.Host,
	Title:     "no control-plane component is CPU-throttled",
	Doc:       cpuThrottledDoc,
	Observes:  condition.CPUThrottled,
	Needs:     []collectors.Any{host.Nodes, host.Loads, host.Named},
	Remedies: []checks.Remedy{
		{Title: "show the process's cgroup", Command: `cat /proc/{pid {name}}/cgroup`, Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title:   "show the component's limits; kubeadm sets none",
			Command: `grep -n -A6 resources: {etc manifests/{name}.yaml}`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{Title: "remove the CPU limit from the component's manifest, or the CPUQuota from its unit or slice", Risk: checks.Disruptive},
	},
	Run: cpuThrottled,
}

const (
	// Source: the Kubernetes mixin, CPUThrottlingHigh: 25% of the periods, for 15 minutes.
	throttledInfo = 0.25
	// Project default: every second period of 100 ms, in which etcd misses
	// its heartbeats.
	throttledWarn = 0.50
	// throttledAlways is the share at which the limit, and not a burst, sets the pace (project default).
	throttledAlways = 0.9
	// fewPeriods are too few for a share: 3 s.
	fewPeriods = 30
	// cfsPeriod is the default, in seconds. Work that arrives in a throttled period waits half of it.
	cfsPeriod = 0.1
)

func cpuThrottled(p *checks.Pass) {
	n, ok := withProcesses(p)
	if !ok {
		return
	}
	s, gap := checks.One(p, host.Loads)
	if gap == nil && s.First == nil {
		gap = oneSample()
	}
	seen := false
	for _, r := range n.Limitable() {
		for _, x := range n.Of(r) {
			t, isPart := roleTarget(p, r), slices.Contains(n.Parts(), r)
			if !isPart && (gap != nil || !hasCPULimit(s.Last, x.Shares)) {
				break
			}
			seen = seen || isPart
			if gap != nil {
				p.Unknown(t, gap)
				break
			}
			if x.Shares == "" {
				p.Nothing(t, "no cgroup of its own")
				break
			}
			_, atStart := s.First.Quotas[x.Shares]
			_, atEnd := s.Last.Quotas[x.Shares]
			if atStart && !atEnd && s.Gap("quotas").Reason == collectors.Absent {
				p.Nothing(t, "its container exited during the window")
				break
			}
			if !atEnd {
				p.Unknown(t, s.Gap("quotas"))
				break
			}
			worst, whose, limited := 0.0, "", false
			for g := x.Shares; g != "/" && g != "."; g = path.Dir(g) {
				a, b := s.First.Quotas[g], s.Last.Quotas[g]
				limited = limited || b.Periods > 0
				if b.Periods < a.Periods+fewPeriods || b.Throttled < a.Throttled {
					continue
				}
				if share := float64(b.Throttled-a.Throttled) / float64(b.Periods-a.Periods); share > worst {
					worst, whose = share, g
				}
			}
			switch {
			case !limited:
				p.OK(t, "no CPU limit").SawAmount(host.Loads, "throttled", checks.RatioOf(0).As("0"), checks.NoLimit, "")
			case worst > throttledInfo:
				st := checks.Info
				if worst > throttledWarn {
					st = checks.Warning
				}
				cores, size := cmp.Or(s.Last.Quotas[whose].Cores, s.First.Quotas[whose].Cores), ""
				limit := limitOf(p, r, whose, program.CPUQuota, cores)
				if cores > 0 {
					size = fmt.Sprintf("%.0fm", 1000*cores)
				}
				v := p.Judge(t, st, "the process is CPU-throttled in %s of CFS periods by %s", checks.Percent(worst), limit.name(size)).
					SawAmount(host.Loads, "throttled", checks.RatioOf(worst), checks.RatioOf(throttledInfo),
						"kubernetes-mixin CPUThrottlingHigh").
					Saw(host.Loads, "group", whose, "", "").With(condition.Role, string(r)).
					Measure(condition.Mean, worst*cfsPeriod/2)
				if worst >= throttledAlways {
					v.Flag(condition.Failure).WithEffect("the process uses up its CPU quota in nearly every period, so its work waits")
				}
				limit.advise(v)
			default:
				p.OK(t, "CPU-throttled in %s of CFS periods over %s", checks.Percent(worst), checks.Seconds(s.Seconds())).
					SawAmount(host.Loads, "throttled", checks.RatioOf(worst), checks.RatioOf(throttledInfo),
						"kubernetes-mixin CPUThrottlingHigh")
			}
			break
		}
	}
	if !seen {
		p.Nothing(self(p), "no control-plane component is running")
	}
}

// hasCPULimit reports whether a cgroup, or one above it, has a CPU limit.
func hasCPULimit(l host.Load, cgroup string) bool {
	for g := cgroup; g != "" && g != "/" && g != "."; g = path.Dir(g) {
		if l.Quotas[g].Periods > 0 {
			return true
		}
	}
	return false
}
