package leases

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
)

//go:embed clock_skew.md
var clockSkewDoc string

// ClockSkew looks for leases that were renewed in the future, or by a clock that is
// behind.
var ClockSkew = &checks.Check{
	ID:        "lease-clock-skew",
	Component: collectors.Leases,
	Title:     "lease holders' clocks agree with the API server's",
	Doc:       clockSkewDoc,
	Observes:  condition.ClockSkew,
	Needs:     []collectors.Any{leases.Leases},
	Remedies: []checks.Remedy{
		{
			Title:   "check time synchronization on the holder's node and the control-plane nodes",
			Command: "chronyc tracking || timedatectl status",
			Risk:    checks.ReadOnly,
			Where:   effect.Described,
		},
	},
	Run: clockSkew,
}

const (
	// resolution is that of the API server's clock as a reply tells it.
	resolution = time.Second
	// aheadWarn is experience, so it ends at a warning: candidates watch how
	// long a lease has not changed, by their own clocks, and are not misled.
	aheadWarn = time.Second
)

func clockSkew(p *checks.Pass) {
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		p.Unknown(leases.All, gap)
		return
	}
	dated, ahead := 0, 0
	for _, l := range h.Leases {
		if l.Renewed.IsZero() || l.Holder == "" {
			continue
		}
		dated++
		if l.Behind > 0 {
			ahead++
			v := p.Warn(l.Target(), "clock skew: %s is at least %s behind the API server", l.Host(), checks.Span(l.Behind)).
				About(subjectOf(l)).
				SawAmount(leases.Leases, "behind", checks.SpanOf(l.Behind), checks.SecondsOf(aheadWarn.Seconds()), changeSource).
				Number("behind", l.Behind.Seconds())
			if l.Core() {
				v.With(condition.Component, l.Name)
			}
			continue
		}
		by := -l.Age(h.At) - resolution
		if by <= aheadWarn {
			continue
		}
		ahead++
		v := p.Warn(l.Target(), "clock skew: %s is %s ahead of the API server", l.Host(), checks.Seconds(by.Seconds())).
			About(subjectOf(l)).
			SawAmount(leases.Leases, "ahead", checks.SecondsOf(by.Seconds()), checks.SecondsOf(aheadWarn.Seconds()), changeSource).
			Number("ahead", by.Seconds())
		if l.Core() {
			v.With(condition.Component, l.Name)
		}
	}
	switch {
	case dated == 0:
		p.Nothing(leases.All, "no lease is being renewed")
	case ahead == 0:
		p.OK(leases.All, "none of %s shows clock skew", checks.Count(dated, "lease"))
	}
}
