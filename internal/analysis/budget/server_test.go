package budget

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

func TestAStageGoesToTheRequestsThatWaitInTheAPIServer(t *testing.T) {
	requests := apiserver.Stages{
		Writes: apiserver.Class{Whole: timed(10, 1), Store: timed(10, 0.1)},
		Reads:  apiserver.Class{Whole: timed(100, 0.02), Store: timed(100, 0.01)},
	}
	waits := Waits(apiserver.OwnStages{
		Filters:  map[string]metrics.Latency{"audit": timed(100, 0.08)},
		Webhooks: map[string]apiserver.WebhookHost{"audit.example:443": {Calls: timed(20, 0.8)}}, AuditEvents: 20,
	}, requests, nil)
	for work, want := range map[Work]string{
		Write: "a write takes 1s: the API server itself 900ms (audit webhook at audit.example:443 720ms, other work in the API server 180ms), etcd 100ms",
		Read:  "a read takes 20ms: etcd 10ms, the API server itself 10ms",
	} {
		b := OfRequests(collectors.Target{}, requests, work).WithWaits(waits, requests)
		if b.Parts = rounded(b.Parts); b.String() != want {
			t.Errorf("got %q, want %q", b, want)
		}
	}
}

func TestAnAdmissionWebhookIsNotTakenForAnother(t *testing.T) {
	requests := apiserver.Stages{Webhooks: map[apiserver.Hook]metrics.Latency{{Name: "x"}: timed(10, 0.8)}}
	waits := Waits(apiserver.OwnStages{
		Filters:  map[string]metrics.Latency{"authorization": timed(100, 0.08)},
		Webhooks: map[string]apiserver.WebhookHost{"policy.example:443": {Calls: timed(10, 0.8)}},
	}, requests, nil)
	if len(waits) != 1 || waits[0].HasBackend() {
		t.Errorf("got %+v, want authorization without a backend", waits)
	}
}
