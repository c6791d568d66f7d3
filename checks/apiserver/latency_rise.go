package apiserver

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/healthy"
)

//go:embed latency_rise.md
var latencyRiseDoc string

// LatencyRise compares reads and writes with those of the cluster's healthy runs.
var LatencyRise = &checks.Check{
	ID:        "apiserver-latency-rise",
	Component: collectors.APIServer,
	Title:     "reads and writes are not far slower than in healthy runs",
	Doc:       latencyRiseDoc,
	Observes:  condition.APISlow,
	Needs:     []collectors.Any{healthy.Given, apiserver.Latency, apiserver.RequestTime, apiserver.WriteWait},
	Remedies: []checks.Remedy{
		{Title: "compare the latencies of the API servers and etcd", Command: "ktriage vitals", Risk: checks.ReadOnly},
	},
	Thresholds: []*checks.Threshold{riseFloorAt},
	Run:        latencyRise,
}

// No public source: the check ends at warning.
const (
	riseFactor     = 10
	fewestCompared = 5 // slow requests in the window; an idle API server stores hardly more Leases
	riseSource     = "heuristic: ten times the latency of healthy runs, and at least a quarter of the SLO"
)

var riseFloorAt = checks.NewThreshold("floor", checks.InSeconds, writeSLO/4, "mean latency from which a tenfold rise counts", riseSource)

// A latencyComparison is one class of requests to one API server.
type latencyComparison struct {
	function function.Function
	verb     string // stands for the class
	window   metrics.Histogram
	typical  float64
	isP99    bool // typical is an upper bound
	limit    float64
}

func (c latencyComparison) mean() float64 { return c.window.Sum / c.window.Count }

// hasRisen also requires half of the requests to be slow, because one stalled request can raise the mean.
func (c latencyComparison) hasRisen() bool {
	slow, _ := c.window.Above(c.limit / 2)
	return c.mean() >= c.limit && slow >= max(fewestCompared, c.window.Count/2)
}

func describeLatencies(all []latencyComparison) string {
	var parts []string
	for _, c := range all {
		usual := checks.Seconds(c.typical)
		if c.isP99 {
			usual = "under " + usual
		}
		parts = append(parts, fmt.Sprintf("%s took %s on average (usually %s)", checks.Count(c.window.Count, string(c.function)), checks.Seconds(c.mean()), usual))
	}
	return strings.Join(parts, ", and ")
}

func latencyRise(p *checks.Pass) {
	record, _ := checks.One(p, healthy.Given)
	servers, _ := checks.All(p, apiserver.Latency)
	switch all := (collectors.Target{Component: collectors.APIServer}); {
	case record == nil:
		p.Nothing(all, "not compared: no healthy run is recorded")
		return
	case len(servers) == 0:
		p.Nothing(all, "not compared: no API server's metrics were read")
	}
	for _, s := range servers {
		usual, isP99 := record.TypicalLatency(s.Target, function.Write)
		switch measuredBefore := usual > 0 && !isP99; {
		case s.Gap != nil && measuredBefore && s.Gap.Reason != collectors.Forbidden:
			p.Unknown(s.Target, s.Gap)
		case s.Gap != nil:
			p.Nothing(s.Target, "not compared: %s", collectors.Quotation(s.Gap.Detail))
		default:
			compareLatencies(p, record, s.Target, s.Value)
		}
	}
}

func compareLatencies(p *checks.Pass, record *healthy.Record, t collectors.Target, l apiserver.Latencies) {
	var risen, usual []latencyComparison
	for _, c := range []latencyComparison{
		{function: function.Write, verb: "PUT", window: l.Writes.All.Window},
		{function: function.Read, verb: "GET", window: l.Single.All.Window},
	} {
		c.typical, c.isP99 = record.TypicalLatency(t, c.function)
		c.limit = max(riseFactor*c.typical, p.At(riseFloorAt))
		switch {
		case c.typical == 0 || c.window.Count < fewestCompared:
		case c.hasRisen():
			risen = append(risen, c)
		case c.mean() < p.At(riseFloorAt), c.mean() < c.limit && !c.isP99:
			usual = append(usual, c)
		}
	}
	switch {
	case len(risen) > 0:
		v := p.Warn(t, "requests are slow: %s", describeLatencies(risen))
		for _, c := range risen {
			v.With(condition.Verb, c.verb).SawAmount(apiserver.Latency, "mean "+string(c.function), checks.SecondsOf(c.mean()), checks.SecondsOf(c.limit), riseSource)
		}
		first := risen[0]
		slow, edge := first.window.Above(first.limit / 2)
		v.Measure(condition.Latency, first.mean()).Measure(condition.Mean, first.mean())
		splitSLI(p, v, l, first.window, checks.LatencyVerdict{Basis: checks.OverWindow, Above: slow, Edge: edge}, first.function == function.Write)
	case len(usual) > 0:
		p.OK(t, "%s", describeLatencies(usual)).Observes(condition.Anomaly) // a usual mean does not rule out slow requests
	default:
		p.Nothing(t, "not compared: too few requests to tell, or no mean latency in the record")
	}
}
