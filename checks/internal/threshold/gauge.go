package threshold

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// A Gauge is a current value that is bad at or above a threshold.
type Gauge[T any] struct {
	Input    Input[T]
	Field    string          // names the measurement
	Value    func(T) float64 // in the unit of the thresholds
	Warn     *checks.Threshold
	Critical *checks.Threshold // optional
	Cause    func(T) string    // for every status, including OK
	// Annotate, if set, adds to each verdict.
	Annotate func(*checks.Verdict, T)
}

// NewGauge completes a check that judges a gauge.
func NewGauge[T any](c checks.Check, g Gauge[T]) *checks.Check {
	return g.Input.complete(c, g.judge, g.Warn, g.Critical)
}

func (g Gauge[T]) judge(p *checks.Pass, t collectors.Target, answer T) {
	value := g.Value(answer)
	status, limit := checks.OK, g.Warn
	switch {
	case g.Critical != nil && value >= p.At(g.Critical):
		status, limit = checks.Critical, g.Critical
	case value >= p.At(g.Warn):
		status = checks.Warning
	}
	v := p.Judge(t, status, "%s", g.Cause(answer)).
		SawAmount(g.Input.Fact, g.Field, amountOf(value, limit.Unit), amountOf(p.At(limit), limit.Unit), limit.Source)
	if g.Annotate != nil {
		g.Annotate(v, answer)
	}
}
