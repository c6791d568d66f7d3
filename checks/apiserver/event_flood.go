package apiserver

import (
	_ "embed"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed event_flood.md
var eventFloodDoc string

// EventFlood looks for events being written at a rate that crowds out the rest.
var EventFlood = &checks.Check{
	ID:        "apiserver-event-flood",
	Component: collectors.APIServer,
	Title:     "Events are a small share of all writes",
	Doc:       eventFloodDoc,
	Observes:  condition.WriteFlood,
	Needs:     []collectors.Any{load.Attribution, load.Serving, apiserver.Requests},
	Remedies: []checks.Remedy{
		{
			Title:   "count a sample of 2000 Events by reason and source",
			Command: `{sample events 2000} | jq -r '.items[] | "\(.reason) \(.source.component)"' | sort | uniq -c | sort -rn | head`,
			Risk:    checks.ReadOnly,
		},
		{
			Title:  "delete old Events, or wait for --event-ttl (default 1h)",
			If:     "the source of the Events is fixed",
			Action: command.RecipeWith(edit.PruneEvents, edit.RecipeOptions{OlderThan: edit.Duration(10 * time.Minute)}),
			Risk:   checks.Disruptive,
		},
	},
	Thresholds: []*checks.Threshold{eventRateAt, eventShareAt},
	Run:        eventFlood,
}

const (
	// No public source: the check ends at warning.
	eventRate   = 50.0 // a second
	eventShare  = 0.30 // of all writes
	eventSource = "project default"
	// Below this rate a large share says only that little else is written.
	eventRateForShare = 10.0
)

var (
	eventRateAt  = checks.NewThreshold("rate", checks.InRate, eventRate, "events written", eventSource)
	eventShareAt = checks.NewThreshold("share", checks.InRatio, eventShare, "of all writes that are events", eventSource)
)

func eventFlood(p *checks.Pass) {
	t := collectors.Target{Component: collectors.APIServer}
	known, note := watched(p, t)
	if len(known) == 0 {
		return
	}
	var events, writes, churn float64
	for _, traffic := range known {
		write := func(r apiserver.Row) bool { return r.Write() && r.Stored() }
		writes += traffic.Rate(write)
		events += traffic.Rate(func(r apiserver.Row) bool { return write(r) && r.Resource == "events" })
		churn += traffic.Rate(createsOrDeletesPod)
	}
	if writes == 0 {
		p.Nothing(t, "no write request in the window")
		return
	}
	status := checks.OK
	if events > p.At(eventRateAt) || events-load.WritesPerPod*churn >= eventRateForShare && events/writes > p.At(eventShareAt) {
		status = checks.Warning
	}
	shareLimit := checks.RatioOf(p.At(eventShareAt))
	shareLimit = shareLimit.As("%s from %.0f/s on", shareLimit, eventRateForShare)
	v := p.Judge(t, status, "Events are written %.1f times per second, which is %s of all writes", events, checks.Percent(events/writes)).
		Note(checks.NoteCaveat, "%s", note).
		SawAmount(apiserver.Requests, "events a second", rateAs("%.1f", events), rateAs("%.0f", p.At(eventRateAt)), eventSource).
		SawAmount(apiserver.Requests, "share of writes", checks.RatioOf(events/writes), shareLimit, eventSource).
		Number("rate", events).Number("share", events/writes).With(condition.Resource, "events")
	culprit.Flood(p, v, "events")
}

func createsOrDeletesPod(r apiserver.Row) bool {
	return r.Resource == "pods" && r.Subresource == "" && (r.Code == "201" || strings.HasPrefix(r.Verb, "DELETE") && strings.HasPrefix(r.Code, "2"))
}
