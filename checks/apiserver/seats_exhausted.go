package apiserver

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed seats_exhausted.md
var seatsExhaustedDoc string

// SeatsExhausted looks for priority levels all of whose seats are taken.
var SeatsExhausted = &checks.Check{
	ID:        "apf-seats-exhausted",
	Component: collectors.APIServer,
	Title:     "every priority level has seats left",
	Doc:       seatsExhaustedDoc,
	Observes:  condition.SeatsExhausted,
	Needs:     []collectors.Any{apiserver.Fairness, apiserver.SeatHolders, cluster.WhatKind},
	Remedies: []checks.Remedy{
		{
			Title:   "list the requests in flight and their users",
			Command: "kubectl get --raw '/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "show each priority level's borrowing and lending limits",
			Command: "kubectl get prioritylevelconfigurations -o yaml",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{seatsWarnAt},
	Run:        seatsExhausted,
}

const (
	// No public source: the check ends at warning.
	seatsWarn   = 0.90
	seatsSource = "project default"
	// seatsBlocked is from when on requests that wait at both looks wait for
	// seats: one takes up to 10 (APF's maximumSeatsLimit).
	seatsBlocked = 0.50
	// A level of a few seats is full whenever it does anything.
	fewSeats = 10
)

var seatsWarnAt = checks.NewThreshold("warn", checks.InRatio, seatsWarn, "of the seats of a priority level", seatsSource)

func seatsExhausted(p *checks.Pass) {
	for t, f := range eachFairness(p) {
		var fullest, full apiserver.Level
		for _, l := range f.Levels {
			if l.Exempt() || l.Seats <= 0 {
				continue
			}
			if l.Executing[1]/l.Seats >= fullest.Executing[1]/max(1, fullest.Seats) {
				fullest = l
			}
			taken := min(l.Executing[0], l.Executing[1])
			// A list takes several seats, and waits although fewer are free.
			blocked := min(l.Queued[0], l.Queued[1]) > 0 && taken >= seatsBlocked*l.Seats
			both := taken >= p.At(seatsWarnAt)*l.Seats || blocked
			if both && (l.Seats >= fewSeats || l.Queued[1] > 0) && l.Queued[1] >= full.Queued[1] {
				full = l
			}
		}
		if full.Name == "" && reportClosedLevel(p, t, f) { // it may be closed on purpose, so it must not hide a full one
			continue
		}
		if fullest.Name == "" {
			p.Nothing(t, "no priority level has a limit")
			continue
		}
		if full.Name == "" {
			p.OK(t, "the fullest level is %s, with %.0f of %.0f seats taken", fullest.Name, fullest.Executing[1], fullest.Seats).
				Measure(condition.Used, fullest.Executing[1]/max(1, fullest.Seats))
			continue
		}
		looks := fmt.Sprintf("in two measurements %s apart", checks.Span(f.Elapsed))
		status := checks.Warning
		if f.Elapsed == 0 { // one look is a moment
			status, looks = checks.Info, "in a single measurement"
		}
		inUse := checks.CountOf(min(full.Executing[0], full.Executing[1])).As("%.0f, %.0f", full.Executing[0], full.Executing[1])
		limit := checks.CountOf(p.At(seatsWarnAt)*full.Seats).As("%s of %.0f", checks.Percent(p.At(seatsWarnAt)), full.Seats)
		user := mainUser(p, t, full.Name)
		v := p.Judge(t, status, "APF priority level %s has %.0f of %.0f seats in use %s", full.Name, full.Executing[1], full.Seats, looks).
			WithEffect("%s", waiting(full.Queued[1])).Note(checks.NoteReason, "%s", filler(p, t, full.Name)).
			With(setup.RefersTo, user).
			SawAmount(apiserver.Fairness, full.Name+" seats", inUse, limit, seatsSource).
			Measure(condition.Used, full.Executing[1]/full.Seats).Number("queued", full.Queued[1]).
			With(condition.Level, full.Name)
		var steps []checks.Remedy
		if user != "" && !edit.SystemUser(user) { // the dump has been read
			steps = append(steps, checks.Remedy{Risk: checks.Disruptive, Title: fmt.Sprintf(
				"slow down the client that authenticates as %s, or give it a FlowSchema and a priority level of its own", user)})
		}
		if steps = blameFewSeats(p, v, f, full, steps); len(steps) > 0 {
			v.OnlyRemedy(steps...)
		}
		explainGuard(v, full.Name)
	}
}

func waiting(n float64) string {
	if n == 0 {
		return "no request waits"
	}
	return fmt.Sprintf("%s %s", checks.Count(n, "request"), phrase.Agree(int(n), "waits", "wait"))
}
