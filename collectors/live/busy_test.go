package live

import (
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestABusyAPIServerGetsMoreTimeToDescribeItsLoad(t *testing.T) {
	const timeout = 500 * time.Millisecond
	ca := newAuthority(t, "cluster")
	srv := newServer(t, ca.issue(t, "127.0.0.1").pair(t), func(w http.ResponseWriter, r *http.Request) {
		delay := 2 * timeout
		if r.URL.Path == "/version" {
			delay = timeout / 4
		}
		_ = pause(r.Context(), delay) // the client may have given up
		io.WriteString(w, "up 1\n")
	})
	scrape := collectors.Request{Verb: collectors.Scrape, URL: "kube:/metrics"}
	for _, tt := range []struct {
		name        string
		request     collectors.Request
		isBusy      bool
		busyTimeout time.Duration
		isAnswered  bool
	}{
		{"its metrics", scrape, true, time.Minute, true},
		{"its APF dump", collectors.Request{Verb: collectors.Get, URL: "kube:" + sample.DumpPath + "dump_requests"}, true, time.Minute, true},
		{"not for a health check", collectors.Request{Verb: collectors.Get, URL: "kube:/readyz"}, true, time.Minute, false},
		{"not if it has never answered", scrape, false, time.Minute, false},
		{"not if the user has set the timeout", scrape, true, 0, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newSource(t, Config{Kubeconfig: kubeconfigFor(srv.URL, ca), RequestTimeout: timeout, BusyTimeout: tt.busyTimeout})
			for isAnswered, tries := !tt.isBusy, 0; !isAnswered && tries < 5; tries++ { // a loaded machine can miss the timeout
				_, _, gap := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "kube:/version"})
				isAnswered = gap == nil
			}
			if _, _, gap := fetch(t, s, tt.request); (gap == nil) != tt.isAnswered {
				t.Errorf("got the gap %v, want an answer: %t", gap, tt.isAnswered)
			}
		})
	}
}
