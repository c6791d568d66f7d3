package remediate

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

// nodeGuard makes a guard of a function that returns what is wrong with the local node, or "".
func (g *gate) nodeGuard(id checks.ID, title string, fault func(*checks.Pass, staticetcd.Node) string, needs ...collectors.Any) *checks.Check {
	return guard(id, title, func(p *checks.Pass) {
		t := target(g.plan.Subject.Name)
		if node, gap := checks.One(p, staticetcd.LocalNode); gap != nil {
			p.Unknown(t, gap)
		} else if found := fault(p, node); found != "" {
			p.Warn(t, "%s", found)
		} else {
			p.OK(t, "%s", title)
		}
	}, append(needs, staticetcd.LocalNode)...)
}

func (g *gate) node() *checks.Check {
	return g.nodeGuard("cure-node", "this is the member's node, with the manifest of the plan", func(_ *checks.Pass, n staticetcd.Node) string {
		switch s := g.plan.Subject; {
		case !s.Is(n.URLs):
			return "is not this node's member, which is " + n.Name
		case n.Digest != s.Manifest && n.Stamp != s.Stamp:
			return "has another manifest than when the plan was made"
		}
		return ""
	})
}

// walReserve covers the two WAL segments of 64 MB that etcd preallocates, twice.
const walReserve = 256 << 20

func (g *gate) space() *checks.Check {
	return g.nodeGuard(diskID, "a new database fits beside the old one", func(p *checks.Pass, n staticetcd.Node) string {
		members, _ := checks.All(p, etcd.Status) // cure-survivors demands them
		for _, m := range members {
			if need := m.Value.DBSize + walReserve; n.FreeBytes < need {
				return "needs " + checks.Bytes(need) + " in " + n.DataDir + ", which has " + checks.Bytes(n.FreeBytes) + " free"
			}
		}
		return ""
	}, etcd.Status)
}

func (g *gate) stopped() *checks.Check {
	return g.nodeGuard(stoppedID, "the static pod is stopped", func(_ *checks.Pass, n staticetcd.Node) string {
		switch {
		case !n.Stopped:
			return "has its manifest in " + staticetcd.ManifestDir
		case n.Running:
			return "has not stopped: a process holds its database or its peer port"
		}
		return ""
	})
}

func (g *gate) empty() *checks.Check {
	return g.nodeGuard(emptyID, "the data directory holds no old state", func(_ *checks.Pass, n staticetcd.Node) string {
		if n.HasState && n.Stamp != g.plan.Subject.Stamp {
			return "has old state in " + strings.Join(n.StateDirs(), " or ")
		}
		return ""
	})
}
