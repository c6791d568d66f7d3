package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

//go:embed memory_throttled.md
var memoryThrottledDoc string

// MemoryThrottled checks that no component thrashes at the memory limit of its cgroup.
var MemoryThrottled = &checks.Check{
	ID:        "host-memory-throttled",
	Component: collectors.Host,
	Title:     "no control-plane component thrashes at its memory limit",
	Doc:       memoryThrottledDoc,
	Observes:  condition.MemoryLow,
	Needs:     []collectors.Any{host.Nodes, host.Loads, host.Named},
	Remedies:  []checks.Remedy{{Title: "raise or remove the memory limit in the component's manifest, unit or slice", Risk: checks.Disruptive}},
	Run:       memoryThrottled,
}

// thrashing is the rate of major page faults, per second, at which a cgroup at its limit reads its own pages back (project default).
const thrashing = 10

func memoryThrottled(p *checks.Pass) {
	for l := range cgroupLimits(p, "memory", func(_ host.Role, l host.Limits) bool { return l.Memory != nil }) {
		before, now := l.before.Memory, l.now.Memory
		faults, limit, t := l.rate(before.MajorFaults, now.MajorFaults), checks.Bytes(int64(now.Limit)), roleTarget(p, l.role)
		var v *checks.Verdict
		if now.Hits > before.Hits && faults >= thrashing && now.Used >= now.Limit/10*9 {
			v = p.Warn(t, "the process thrashes at its memory limit of %s, with %.0f major page faults/s", limit, faults).Flag(condition.Failure)
		} else { // it says nothing about the node's memory
			v = p.OK(t, "uses %s of the memory limit of %s", checks.Bytes(int64(now.Used)), limit).Observes(condition.Hazard)
		}
		v.SawAmount(host.Loads, "major faults", checks.RateOf(faults), checks.RateOf(thrashing), "project default").With(condition.Role, string(l.role))
		kind := program.MemoryMax
		if now.File == "memory.high" {
			kind = program.MemoryHigh
		}
		l.nameSource(p, v, kind, float64(now.Limit))
	}
}
