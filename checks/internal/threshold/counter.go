package threshold

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

// A Counter counts failures. Growth by Warn or more in the window is a warning, and less is advice.
// Earlier failures do not affect the status, because their cause may be long over.
type Counter[T any] struct {
	Input  Input[T]
	Growth func(T) etcd.Growth
	Warn   *checks.Threshold
	// None and Some describe the growth, and are followed by the window: "no late heartbeats" "in 10s".
	None string
	Some func(n float64) string
	// Annotate, if set, adds to the verdict on a counter that grew. The check's Needs list the facts that it reads.
	Annotate func(*checks.Pass, *checks.Verdict)
}

// NewCounter completes a check that judges the growth of a counter.
func NewCounter[T any](c checks.Check, counter Counter[T]) *checks.Check {
	return counter.Input.complete(c, counter.judge, counter.Warn)
}

func (c Counter[T]) judge(p *checks.Pass, t collectors.Target, answer T) {
	g := c.Growth(answer)
	if !g.Watched {
		p.Unknown(t, collectors.Gapf(collectors.NotAsked, "current rate unknown: %s; %.0f since startup", g.Why, g.Total))
		return
	}
	status, cause := checks.OK, c.None
	switch {
	case g.Delta >= p.At(c.Warn):
		status, cause = checks.Warning, c.Some(g.Delta)
	case g.Delta > 0:
		status, cause = checks.Info, c.Some(g.Delta)
	}
	v := p.Judge(t, status, "%s in %s", cause, checks.Seconds(g.Elapsed)).
		SawAmount(c.Input.Fact, "in "+checks.BucketName(g.Elapsed), checks.CountOf(g.Delta), checks.CountOf(p.At(c.Warn)), c.Warn.Source).
		Number("count", g.Delta).Number("window", g.Elapsed)
	if !status.Bad() {
		v.Note(checks.NoteDetail, "%.0f since startup", g.Total)
	}
	if c.Annotate != nil && g.Delta > 0 {
		c.Annotate(p, v)
	}
}
