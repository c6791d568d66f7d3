package apiserver

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/function"
)

//go:embed latency_rise.md
var latencyRiseDoc string

// LatencyRise compares reads and writes with their usual latency, and with those of the other API servers.
var LatencyRise = &checks.Check{
	ID:        "apiserver-latency-rise",
	Component: collectors.APIServer,
	Title:     "reads and writes are not far slower than usual",
	Doc:       latencyRiseDoc,
	Observes:  condition.APISlow,
	Needs:     []collectors.Any{healthy.Given, apiserver.RequestStages},
	Remedies: []checks.Remedy{
		{Title: "compare the latencies of the API servers and etcd", Command: "ktriage vitals", Risk: checks.ReadOnly},
	},
	Thresholds: []*checks.Threshold{riseFloorAt},
	Run:        latencyRise,
}

// No public source: the check ends at warning.
const (
	riseFloor      = writeSLO / 4
	riseFactor     = 3
	impairsFactor  = 10
	fewestCompared = 5 // slow requests in the window; an idle API server stores hardly more Leases
	riseSource     = "heuristic: three times the usual latency, and at least a quarter of the SLO"
)

var riseFloorAt = checks.NewThreshold("floor", checks.InSeconds, riseFloor, "mean latency from which a rise counts", riseSource)

// A latencyComparison is one class of requests to one API server.
type latencyComparison struct {
	budget.Budget
	window     metrics.Histogram
	isP99      bool   // the usual latency is an upper bound
	isRecorded bool   // the usual latency is that of healthy runs
	sibling    string // the API server whose latency stands in for the usual
	limit      float64
}

// hasRisen also requires a quarter of the requests to be slow, because one stalled request can raise the mean.
func (c latencyComparison) hasRisen() bool {
	slow, _ := c.window.Above(c.limit / 2)
	return c.Seconds >= c.limit && slow >= max(fewestCompared, c.Count/4)
}

// impairs requires half of the SLO unless healthy runs show what the cluster can do. Earlier requests may have been an idle cluster's.
func (c latencyComparison) impairs() bool {
	return c.Seconds >= writeSLO || (c.Seconds >= impairsFactor*c.UsualSeconds && (c.isRecorded || c.Seconds >= writeSLO/2))
}

func describeLatencies(all []latencyComparison) string {
	var parts []string
	for _, c := range all {
		usual := "usually " + checks.Seconds(c.UsualSeconds)
		if c.sibling != "" {
			usual = checks.Seconds(c.UsualSeconds) + " on " + c.sibling
		} else if c.isP99 {
			usual = "usually under " + checks.Seconds(c.UsualSeconds)
		}
		parts = append(parts, fmt.Sprintf("%s took %s on average (%s)", checks.Count(c.Count, string(c.Work)), checks.Seconds(c.Seconds), usual))
	}
	return strings.Join(parts, ", and ")
}

func latencyRise(p *checks.Pass) {
	record, _ := checks.One(p, healthy.Given)
	servers, _ := checks.All(p, apiserver.RequestStages)
	if len(servers) == 0 {
		p.Nothing(collectors.Target{Component: collectors.APIServer}, "not compared: no API server's metrics were read")
	}
	for _, s := range servers {
		usual, isP99 := recordedLatency(record, s.Target, budget.Write)
		switch measuredBefore := usual > 0 && !isP99; {
		case s.Gap != nil && measuredBefore && s.Gap.Reason != collectors.Forbidden:
			p.Unknown(s.Target, s.Gap)
		case s.Gap != nil:
			p.Nothing(s.Target, "not compared: %s", collectors.Quotation(s.Gap.Detail))
		default:
			judgeRise(p, s.Target, compareLatency(record, s, servers, budget.Write), compareLatency(record, s, servers, budget.Read))
		}
	}
}

func recordedLatency(record *healthy.Record, t collectors.Target, work budget.Work) (seconds float64, isP99 bool) {
	if record == nil {
		return 0, false
	}
	return record.TypicalLatency(t, map[budget.Work]function.Function{budget.Write: function.Write, budget.Read: function.Read}[work])
}

// compareLatency finds the usual latency: that of healthy runs, or else of the server's earlier requests. A far faster sibling takes its place.
func compareLatency(record *healthy.Record, s collectors.Answer[apiserver.Stages], all []collectors.Answer[apiserver.Stages], work budget.Work) latencyComparison {
	class := budget.ClassOf(s.Value, work)
	c := latencyComparison{Budget: budget.OfRequests(s.Target, s.Value, work), window: class.Whole.Window}
	if typical, isP99 := recordedLatency(record, s.Target, work); typical > 0 && (!isP99 || c.UsualSeconds == 0) {
		c.UsualSeconds, c.isP99, c.isRecorded = typical+budget.UsuallyHeld(class), isP99, true // the record has the SLI
	}
	for _, other := range all {
		b := budget.OfRequests(other.Target, other.Value, work)
		explainsMore := c.UsualSeconds == 0 || c.Seconds < riseFactor*c.UsualSeconds
		// Clients spread unevenly, so this takes the square of the factor.
		if b.Count >= fewestCompared && b.Seconds > 0 && riseFactor*riseFactor*b.Seconds <= c.Seconds && explainsMore {
			c.UsualSeconds, c.isP99, c.sibling = b.Seconds, false, other.Target.Name
		}
	}
	return c
}

func judgeRise(p *checks.Pass, t collectors.Target, all ...latencyComparison) {
	var risen, usual []latencyComparison
	for _, c := range all {
		c.limit = max(riseFactor*c.UsualSeconds, p.At(riseFloorAt))
		switch {
		case c.UsualSeconds == 0 || c.Count < fewestCompared:
		case c.hasRisen():
			risen = append(risen, c)
		case c.Seconds < p.At(riseFloorAt), c.Seconds < c.limit && !c.isP99:
			usual = append(usual, c)
		}
	}
	switch {
	case len(risen) > 0:
		v, first := p.Warn(t, "requests are slow: %s", describeLatencies(risen)), risen[0]
		for _, c := range risen {
			v.With(condition.Verb, c.Work.Verb()).SawAmount(apiserver.RequestStages, "mean "+string(c.Work), checks.SecondsOf(c.Seconds), checks.SecondsOf(c.limit), riseSource)
		}
		v.Measure(condition.Latency, first.Seconds).Measure(condition.Mean, first.Seconds)
		if !slices.ContainsFunc(risen, latencyComparison.impairs) {
			v.Flag(function.Mild)
		}
		if first.sibling == "" && !first.isP99 {
			v.Measure(condition.Usual, first.UsualSeconds)
		}
		for _, part := range first.Parts {
			v.Measure(part.Stage.Quantity(), part.Seconds/first.Largest().Seconds)
		}
	case len(usual) > 0:
		p.OK(t, "%s", describeLatencies(usual)).Observes(condition.Anomaly) // a usual mean does not rule out slow requests
	default:
		p.Nothing(t, "not compared: too few requests to tell, or no usual latency is known")
	}
}
