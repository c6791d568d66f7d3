package live

import (
	"encoding/json"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

func TestPingsEndWithTheWindow(t *testing.T) {
	t.Parallel()
	const window = 10 * time.Second
	var asked atomic.Int32
	s, _ := newKubeSource(t, func(_ http.ResponseWriter, r *http.Request) {
		if asked.Add(1) > 1 {
			<-r.Context().Done() // the server pauses until the window is over
		}
	})
	ping := collectors.Request{Verb: collectors.Ping, URL: "kube:/livez?exclude=etcd", Sample: collectors.Last}
	if _, _, gap := fetch(t, s, ping); gap == nil || gap.Reason != collectors.OutOfScope || asked.Load() > 0 {
		t.Fatalf("without a window: got %v after %d requests, want none", gap, asked.Load())
	}
	ping.After, s.looks.began = window, time.Now().Add(3*time.Second-window)
	_, body, gap := fetch(t, s, ping)
	var seconds []float64
	if err := json.Unmarshal([]byte(body), &seconds); err != nil || len(seconds) != 2 || seconds[1] < pingEvery.Seconds() {
		t.Errorf("got %s, %v, want a response and the wait for the next", body, gap)
	}
}
