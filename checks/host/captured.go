package host

import (
	_ "embed"
	"math"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed captured.md
var capturedDoc string

// Captured accounts for the nodes of a run with several viewpoints. No other run has it.
var Captured = &checks.Check{
	ID:        "host-capture",
	Component: collectors.Host,
	Title:     "every chosen node was captured, and its clock agrees with the others",
	Doc:       capturedDoc,
	Observes:  condition.ClockSkew,
	Needs:     []collectors.Any{host.Visits},
	Remedies: []checks.Remedy{
		{Title: "show the NTP status", Command: `chronyc tracking || timedatectl status`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: captured,
}

// apartWarn is the time within which the scheduler and the controller manager must renew their leases by default.
// It is also well above what SSH or a Date header can resolve.
const apartWarn = 10 * time.Second

func captured(p *checks.Pass) {
	visits, gap := checks.One(p, host.Visits)
	if gap != nil {
		p.Unknown(host.Self, gap)
		return
	}
	clocks := []float64{0} // the run's own
	for _, v := range visits {
		if v.Gap == nil {
			clocks = append(clocks, v.AheadSeconds)
		}
	}
	for _, v := range visits {
		t := collectors.Target{Component: collectors.Host, Name: v.Node, Node: v.Node}
		others := slices.DeleteFunc(slices.Clone(clocks), func(x float64) bool { return math.Abs(x-v.AheadSeconds) < apartWarn.Seconds() })
		switch {
		case v.Gap != nil:
			p.Unknown(t, v.Gap).Flag(host.NotVisited)
		case 2*len(others) > len(clocks): // of two clocks, either may be the wrong one
			slices.Sort(others)
			off, way := v.AheadSeconds-others[len(others)/2], "ahead of"
			if off < 0 {
				off, way = -off, "behind"
			}
			span := checks.SpanOf(time.Duration(off * float64(time.Second)).Round(time.Second))
			p.Warn(t, "clock is %s %s those of the other machines", span, way).
				SawAmount(host.Visits, "offset", span, checks.SpanOf(apartWarn), "the default --leader-elect-renew-deadline")
		default:
			p.OK(t, "captured").Thin = true // an offset that is unknown counts as none, so it rules nothing out
		}
	}
}
