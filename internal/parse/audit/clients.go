package audit

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/model/activity"
)

// A client's minute is a burst if it has this many requests, and this many times those of its median minute.
// A LIST of a whole collection counts as several (heuristics).
const burstRequests, burstFactor, listRequests = 100, 5, 10

// countSent counts requests, and not server time, which a stall raises for every client.
// Kubernetes' own clients are left out, as they catch up after a stall.
func (t *Tally) countSent(e *Event, k key) {
	if k.client.BuiltIn() || e.Resource == "" || e.Code >= 500 {
		return
	}
	if len(t.sent) >= maxCells {
		t.unsent = max(t.unsent, t.sent.prune())
	}
	if e.Verb == "list" && e.unbounded() {
		t.sent.add(k, listRequests)
	} else {
		t.sent.add(k, 1)
	}
}

// clientBursts returns the minutes in which each client sent far more than it usually does.
func (t *Tally) clientBursts(known activity.Run) (out []activity.Activity) {
	weights := map[Client][]float64{}
	for k, c := range t.sent {
		weights[k.client] = append(weights[k.client], c.weight)
	}
	minutes := int(known.To.Sub(known.From)/time.Minute) + 1
	usual := map[Client]float64{}
	for client, all := range weights {
		if slices.Sort(all); len(all) > minutes/2 { // in the other minutes it sent nothing
			usual[client] = all[len(all)-1-minutes/2]
		}
	}
	for k, c := range t.sent {
		if at := time.Unix(k.minute*60, 0).UTC(); c.weight >= max(burstRequests, burstFactor*max(usual[k.client], t.unsent)) {
			out = append(out, activity.Activity{
				Kind: activity.Client, Name: k.client.String(), Known: known, Runs: []activity.Run{{From: at, To: at.Add(time.Minute)}},
			})
		}
	}
	return activity.Merge(out)
}
