package host

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

//go:embed io_throttled.md
var ioThrottledDoc string

// IOThrottled checks that etcd's writes are not held back by a limit of its cgroup.
var IOThrottled = &checks.Check{
	ID:        "host-io-throttled",
	Component: collectors.Host,
	Title:     "etcd is not at an I/O limit of its cgroup",
	Doc:       ioThrottledDoc,
	Observes:  condition.DiskSlow,
	Needs:     []collectors.Any{host.Nodes, host.Loads, host.Named},
	Remedies: []checks.Remedy{
		{Title: "raise or remove the I/O limit in the unit, the slice or the container runtime's block I/O class", Risk: checks.Disruptive},
	},
	Run: ioThrottled,
}

// limitReached is the share of an I/O limit from which writes wait for it, as they come in bursts (project default).
const limitReached = 0.5

func ioThrottled(p *checks.Pass) {
	for l := range cgroupLimits(p, "I/O", func(r host.Role, l host.Limits) bool { return l.IO != nil && (r == host.Etcd || r.Whole()) }) {
		before, now := l.before.IO, l.now.IO
		share, limit, directive := 0.0, "", program.Limit("")
		if now.WriteIOPS > 0 {
			share, limit, directive = l.rate(before.Writes, now.Writes)/float64(now.WriteIOPS), fmt.Sprintf("%d write IOPS", now.WriteIOPS), program.WriteIOPS
		}
		if rate := l.rate(before.Written, now.Written); now.WriteBandwidth > 0 && rate/float64(now.WriteBandwidth) >= share {
			share, limit, directive = rate/float64(now.WriteBandwidth), checks.Bytes(int64(now.WriteBandwidth))+"/s of writes", program.WriteBandwidth
		}
		status := checks.OK
		if share >= limitReached {
			status = checks.Warning
		}
		v := p.Judge(roleTarget(p, l.role), status, "the process uses %s of its I/O limit of %s on device %s", checks.Percent(min(1, share)), limit, now.Device).
			SawAmount(host.Loads, "used", checks.RatioOf(share), checks.RatioOf(limitReached), "project default").With(condition.Role, string(l.role))
		l.nameSource(p, v, directive, 0)
	}
}
