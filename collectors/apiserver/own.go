package apiserver

import (
	"strconv"

	"github.com/ktriage/ktriage/collectors/metrics"
)

// An OwnShare is ktriage's part in the requests of one kind that an instance counted during the window.
type OwnShare struct {
	// Certain is the number of requests that were ktriage's beyond doubt. Rates leave out only these, so that they hide no other client.
	Certain float64
	// AtMost also has the requests that overlapped a scrape, or that another instance may have served.
	AtMost metrics.Amount
}

// OwnShares has ktriage's part in each series of apiserver_request_total.
type OwnShares map[outcome]OwnShare

// An outcome is an operation with the HTTP status of its response.
type outcome struct {
	Operation
	code string
}

func outcomeOf(x metrics.Series) outcome {
	return outcome{Operation: operationOf(x), code: x.Get("code")}
}

// Of returns ktriage's part in the requests with a series' operation and status.
func (s OwnShares) Of(x metrics.Series) OwnShare { return s[outcomeOf(x)] }

// OwnSharesIn returns ktriage's part in the requests of a window. No part exceeds what the instance counted.
// Both scrapes must have kept the operation and the status of apiserver_request_total.
func OwnSharesIn(w metrics.Window) OwnShares {
	if !w.OK() || w.First.Own() == nil || len(w.Last.Own()) == 0 {
		return nil
	}
	before := map[metrics.OwnRequest]metrics.OwnCounter{}
	for _, c := range w.First.Own() {
		before[c.OwnRequest] = c
	}
	shares := OwnShares{}
	for _, last := range w.Last.Own() {
		first := before[last.OwnRequest]
		operation := Operation{Verb: last.Verb, Group: last.Group, Resource: last.Resource, Subresource: last.Subresource}
		key := outcome{Operation: operation, code: strconv.Itoa(last.Code)}
		share := shares[key]
		share.AtMost = share.AtMost.Add(last.Answered.Sub(first.Finished))
		if !last.MayBeElsewhere {
			share.Certain += last.Finished.Sub(first.Answered).Count
		}
		shares[key] = share
	}
	counted := metrics.Growths(w, "apiserver_request_total", func(x metrics.Series) (outcome, bool) { return outcomeOf(x), true })
	isSpread := shares.exceed(counted)
	for key, share := range shares {
		limit := max(0, counted[key].Window)
		share.Certain, share.AtMost.Count = min(share.Certain, limit), min(share.AtMost.Count, limit)
		if isSpread {
			share.Certain = 0
		}
		shares[key] = share
	}
	return shares
}

// exceed reports whether ktriage sent more lists than the instance counted. A proxy has then spread the requests over
// several instances, and it is not known which of them this one served.
func (s OwnShares) exceed(counted map[outcome]metrics.Growth) bool {
	for key, share := range s {
		isAlwaysCounted := key.Verb == "LIST" && key.code == "200" && IsBuiltInGroup(key.Group)
		if isAlwaysCounted && share.Certain > counted[key].Window {
			return true
		}
	}
	return false
}
