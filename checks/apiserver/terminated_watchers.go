package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed terminated_watchers.md
var terminatedWatchersDoc string

// TerminatedWatchers looks for watchers that are cut off because they are too slow.
var TerminatedWatchers = &checks.Check{
	ID:        "apiserver-terminated-watchers",
	Component: collectors.APIServer,
	Title:     "watch clients keep up with their events",
	Doc:       terminatedWatchersDoc,
	Observes:  condition.APIDegraded,
	Needs:     []collectors.Any{apiserver.WatchCaches},
	Remedies: []checks.Remedy{
		{
			Title: "show watch and watch event counts by resource",
			Command: "kubectl get --raw /metrics | grep -E '^apiserver_(longrunning_requests|watch_events_total)' | " +
				"sort -k2 -g -r | head",
			Risk: checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{terminatedRateAt},
	Run:        terminatedWatchers,
}

const (
	// No public source: the check ends at warning.
	terminatedRate = 1.0 // a second
	terminatedFew  = 10.0
	cutOffSource   = "heuristic"
)

var terminatedRateAt = checks.NewThreshold("warn", checks.InRate, terminatedRate, "watches closed for being slow", cutOffSource)

func terminatedWatchers(p *checks.Pass) {
	for t, c := range checks.Each(p, apiserver.WatchCaches) {
		if c.Elapsed == 0 && c.Terminated.Lifetime == 0 {
			p.OK(t, "no watchers terminated since startup")
			continue
		}
		if c.Elapsed == 0 {
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "%.0f since startup; current rate unknown: %s", c.Terminated.Lifetime, c.Broken))
			continue
		}
		n := c.Terminated.Window
		s := checks.OK
		if n >= terminatedFew && n/c.Elapsed.Seconds() > p.At(terminatedRateAt) {
			s = checks.Warning
		}
		p.Judge(t, s, "the server terminated %s as too slow in %s", checks.Count(n, "watcher"), checks.Span(c.Elapsed)).
			Note(checks.NoteDetail, "the server has terminated %.0f since startup", c.Terminated.Lifetime).
			SawAmount(apiserver.WatchCaches, "cut off", checks.RateOf(n/c.Elapsed.Seconds()), rateAs("%.0f/s", p.At(terminatedRateAt)), cutOffSource).Number("count", n)
	}
}
