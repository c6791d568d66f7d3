package host

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

// loads judges a part of what the kernel counts, if it is there.
func loads(p *checks.Pass, part string, judge func(collectors.Target, host.Span)) {
	t := self(p)
	s, gap := checks.One(p, host.Loads)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	there := map[string]bool{"average": s.Last.Average != nil, "memory": s.Last.Memory != nil, "clock": s.Last.Clock != nil,
		"conntrack": s.Last.Conntrack != nil, "files": s.Last.Files != nil, "links": s.Last.Links != nil}
	if !there[part] {
		gap := s.Gap(part)
		if part == "conntrack" && gap.Reason == collectors.Absent {
			p.Nothing(t, "conntrack is not loaded")
			return
		}
		p.Unknown(t, gap)
		return
	}
	judge(t, s)
}

// used judges how much is taken of what the kernel has a limit of.
func used(p *checks.Pass, t collectors.Target, what string, x *host.Filled, warn, critical float64, source string) {
	if x.Limit == 0 {
		p.Nothing(t, "no limit on %s", what)
		return
	}
	share := float64(x.Used) / float64(x.Limit)
	st, limit := checks.Level(share, warn, critical)
	p.Judge(t, st, "%d of %d %s (%s) are in use", x.Used, x.Limit, what, checks.Percent(share)).
		SawAmount(host.Loads, "used", checks.RatioOf(share), checks.RatioOf(limit), source)
}

// shares judges a share of the processors' time in the window.
func shares(p *checks.Pass, judge func(t collectors.Target, s host.Span, total float64)) {
	t := self(p)
	s, gap := checks.One(p, host.Loads)
	switch {
	case gap != nil:
		p.Unknown(t, gap)
	case s.Last.CPU == nil:
		p.Unknown(t, s.Gap("cpu"))
	case s.First == nil || s.First.CPU == nil || s.Last.CPU.Total <= s.First.CPU.Total:
		p.Unknown(t, oneSample())
	default:
		judge(t, s, s.Last.CPU.Total-s.First.CPU.Total)
	}
}

func oneSample() *collectors.Gap {
	return collectors.Gapf(collectors.NotAsked, "a rate needs two samples; only one was taken")
}
