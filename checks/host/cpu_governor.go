package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed cpu_governor.md
var cpuGovernorDoc string

// CPUGovernor checks that no CPU uses the powersave governor.
var CPUGovernor = &checks.Check{
	ID:        "host-cpu-governor",
	Component: collectors.Host,
	Title:     "no CPU uses the powersave governor",
	Doc:       cpuGovernorDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{
			Title:   "use the performance governor until the next reboot",
			Command: `cpupower frequency-set -g performance`,
			Risk:    checks.Safe,
			Where:   effect.Node,
		},
	},
	Run: cpuGovernor,
}

func cpuGovernor(p *checks.Pass) {
	d, gap := checks.One(p, host.Loads)
	t := self(p)
	switch {
	case gap != nil:
		p.Unknown(t, gap)
	case len(d.Last.Governors) == 0:
		p.Nothing(t, "the kernel does not control CPU frequency")
	case d.Last.Governors["powersave"] > 0:
		p.Info(t, "powersave governor on %s", checks.Count(d.Last.Governors["powersave"], "CPU")).
			Saw(host.Loads, "governor", "powersave", "performance", "etcd tuning guide")
	default:
		p.OK(t, "no CPU uses the powersave governor").Saw(host.Loads, "governor", "", "", "")
	}
}
