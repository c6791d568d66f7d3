package threshold

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// A Share is the part of a counter that another one counts, such as the failures among all attempts.
// It is bad if it [metrics.Exceeds] its limit in the window. Without a window the counts since startup
// are judged, and give at most advice, because their cause may be long over.
type Share[T any] struct {
	Input Input[T]
	Field string // names the measurement
	// Counters returns both counters, and the length of the window, which is zero if there is none.
	Counters func(T) (part, whole metrics.Growth, window time.Duration)
	Limit    *checks.Threshold
	Status   checks.Status // of a share above the limit in the window
	MinPart  float64       // optional; a smaller part is OK, whatever its share
	// Idle is reported if the whole is zero.
	Idle  func(period string) string
	Cause func(Fraction) string // for every status, including OK
	// Annotate, if set, adds to each verdict.
	Annotate func(*checks.Pass, *checks.Verdict, Fraction)
}

// A Fraction is what the counters of a [Share] counted in one period.
type Fraction struct {
	Part, Whole float64
	Basis       checks.Basis
	Period      string // "in 10s", "since it started"
}

// NewShare completes a check that judges a share.
func NewShare[T any](c checks.Check, s Share[T]) *checks.Check {
	return s.Input.complete(c, s.judge, s.Limit)
}

func (s Share[T]) judge(p *checks.Pass, t collectors.Target, answer T) {
	f := fractionOf(s.Counters(answer))
	if f.Whole == 0 {
		p.Nothing(t, "%s", s.Idle(f.Period))
		return
	}
	share, limit := f.Part/f.Whole, p.At(s.Limit)
	exceeded := f.Part >= s.MinPart && metrics.Exceeds(f.Whole, f.Part, limit)
	status := checks.OK
	switch {
	case exceeded && f.Basis == checks.OverWindow:
		status = s.Status
	case exceeded:
		status = checks.Info
	}
	v := p.Judge(t, status, "%s", s.Cause(f)).
		SawAmount(s.Input.Fact, s.Field, RoundedRatio(share), RoundedRatio(limit), s.Limit.Source).
		Number("share", share)
	if s.Annotate != nil {
		s.Annotate(p, v, f)
	}
}

func fractionOf(part, whole metrics.Growth, window time.Duration) Fraction {
	if window == 0 {
		return Fraction{Part: part.Lifetime, Whole: whole.Lifetime, Basis: checks.OverLifetime, Period: "since it started"}
	}
	return Fraction{Part: part.Window, Whole: whole.Window, Basis: checks.OverWindow, Period: "in " + checks.Span(window)}
}
