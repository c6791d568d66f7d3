package apiserver

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/metrics"
)

func TestOwnSharesAreBounded(t *testing.T) {
	type scrape struct{ counted, finished, answered float64 }
	for _, tt := range []struct {
		name            string
		first, last     scrape
		firstIsStored   bool
		certain, atMost float64
	}{
		{name: "requests between the scrapes are certain", first: scrape{10, 2, 2}, last: scrape{30, 7, 7}, certain: 5, atMost: 5},
		{name: "those that overlap a scrape are in doubt", first: scrape{10, 2, 3}, last: scrape{30, 6, 7}, certain: 3, atMost: 5},
		{name: "no more are taken than were counted", first: scrape{10, 2, 2}, last: scrape{12, 7, 7}, certain: 2, atMost: 2},
		{name: "a new source counts from zero", first: scrape{10, 9, 9}, last: scrape{30, 1, 1}},
		{name: "nothing is known of a sample from Prometheus", first: scrape{counted: 10}, firstIsStored: true, last: scrape{30, 7, 7}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			const family = "apiserver_request_total"
			read := func(s scrape) *metrics.Set {
				text := fmt.Sprintf(`%s{verb="GET",resource="pods",code="200"} %v`+"\n", family, s.counted)
				set, err := metrics.Parse(strings.NewReader(text), []metrics.Select{{Name: family, By: []string{metrics.All}}})
				if err != nil {
					t.Fatal(err)
				}
				return set.WithOwn([]metrics.OwnCounter{{
					OwnRequest: metrics.OwnRequest{Verb: "GET", Resource: "pods", Code: 200},
					Finished:   metrics.Amount{Count: s.finished}, Answered: metrics.Amount{Count: s.answered},
				}})
			}
			first, last := read(tt.first), read(tt.last)
			if tt.firstIsStored {
				first = first.WithOwn(nil)
			}
			got := OwnSharesIn(metrics.NewWindow(first, last, time.Unix(0, 0), time.Unix(10, 0))).Of(last.Series(family)[0])
			if got.Certain != tt.certain || got.AtMost.Count != tt.atMost {
				t.Errorf("got %v to %v, want %v to %v", got.Certain, got.AtMost.Count, tt.certain, tt.atMost)
			}
		})
	}
}
