package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

//go:embed wait_latency.md
var waitLatencyDoc string

// WaitLatency looks for priority levels whose requests wait long for a seat.
var WaitLatency = &checks.Check{
	ID:        "apf-wait-latency",
	Component: collectors.APIServer,
	Title:     "APF queue wait is short",
	Doc:       waitLatencyDoc,
	Observes:  condition.RequestsQueued,
	Needs:     []collectors.Any{apiserver.Fairness, apiserver.SeatHolders},
	Remedies: []checks.Remedy{
		{
			Title:   "list the queued requests and their users",
			Command: "kubectl get --raw '/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "show each priority level's seats and queues",
			Command: "kubectl get --raw /debug/api_priority_and_fairness/dump_priority_levels",
			Risk:    checks.ReadOnly,
		},
	},
	Run: waitLatency,
}

// No public source gives a limit: the check ends at warning.
var waitWarn = checks.Limit{Seconds: 0.1, Share: 0.01, Status: checks.Warning, Source: "project default"}

// waitInfo is the mean wait, in seconds, that is advice: with a free seat it is microseconds.
const waitInfo = 0.025

func waitLatency(p *checks.Pass) {
	for t, f := range eachFairness(p) {
		var worst checks.LatencyVerdict
		var of string
		var mean float64
		var levels []checks.LatencyVerdict
		for _, l := range f.Levels {
			v := checks.JudgeLatency(l.Wait, waitWarn)
			wait := l.Wait.Window.Mean()
			if v.Status == checks.OK && wait >= waitInfo {
				v.Status = checks.Info
			}
			levels = append(levels, v)
			if v.Status > worst.Status || v.Status == worst.Status && v.P99.Value > worst.P99.Value {
				worst, of, mean = v, l.Name, wait
			}
		}
		if worst.Status == checks.Unknown {
			p.Nothing(t, "no request went through a queue in the window")
			continue
		}
		whose := ""
		if worst.Status != checks.OK {
			whose = filler(p, t, of)
		}
		v := p.Judge(t, worst.Status, "at priority level %s, the APF queue wait %s", of, threshold.DescribeLatency(worst, "wait")).
			Note(checks.NoteReason, "%s", whose).With(setup.RefersTo, mainUser(p, t, of)).
			SawAmount(apiserver.Fairness, of+" waits above "+checks.BucketName(worst.Edge),
				checks.RatioOf(worst.Above/worst.Count), checks.RatioOf(worst.Limit.Share), worst.Limit.Source).
			Measure(condition.Latency, worst.P99.Value).Measure(condition.Mean, mean).
			Number("count", worst.Count).With(condition.Level, of)
		timeline.Measured(v, worst.Basis)
		v.SampledLatency(levels...)
		explainGuard(v, of)
	}
}
