package live

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

func TestRetryAfterIsReadInBothForms(t *testing.T) {
	now := time.Date(2027, 1, 9, 10, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Duration{
		"": time.Second, "0": 0, "2": 2 * time.Second, "3600": time.Hour, "-1": time.Second, "soon": time.Second,
		"Sat, 09 Jan 2027 10:05:00 GMT": 5 * time.Minute, "Sat, 09 Jan 2027 09:00:00 GMT": 0,
	} {
		if got := retryAfter(http.Header{"Retry-After": {text}}, now); got != want {
			t.Errorf("Retry-After %q: got %v, want %v", text, got, want)
		}
	}
}

func getObject(n int) collectors.Request {
	return collectors.Request{Verb: collectors.Get, URL: fmt.Sprintf("kube:/api/v1/nodes/n%d", n)}
}

func TestAServerThatRefusesEverythingIsLeftAlone(t *testing.T) {
	for _, code := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable} {
		s, srv := newKubeSource(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/readyz" {
				w.Header().Set("Retry-After", "3600")
				w.WriteHeader(code)
			}
		})
		for n := range 20 {
			_, _, gap := fetch(t, s, getObject(n))
			wantGap(t, gap, collectors.ServerError, getObject(n).URL+" at ", fmt.Sprint("HTTP ", code), "Retry-After: 3600 seconds")
		}
		if got := srv.requests.Load(); got != refusalsToStop {
			t.Errorf("status %d: got %d requests, want %d", code, got, refusalsToStop)
		}
		if _, _, gap := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "kube:/readyz"}); gap != nil {
			t.Errorf("status %d: the health check, which APF exempts, got %v", code, gap)
		}
	}
}

func TestARefusedRequestIsNotRepeatedEarly(t *testing.T) {
	s, srv := newKubeSource(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/v1/nodes/n0" {
			w.Header().Set("Retry-After", "3600")
			w.WriteHeader(http.StatusTooManyRequests)
		}
	})
	const rounds = 2 * refusalsToStop
	for n := range rounds {
		_, _, gap := fetch(t, s, getObject(0))
		wantGap(t, gap, collectors.ServerError, "HTTP 429")
		if _, _, gap := fetch(t, s, getObject(n+1)); gap != nil {
			t.Errorf("another request got %v", gap)
		}
	}
	if got := srv.requests.Load(); got != rounds+1 {
		t.Errorf("got %d requests, want %d", got, rounds+1)
	}
	k, _ := s.kube()
	if gap := s.refusals.pending("", k.breakerKey(), "/api/v1/nodes/n0", time.Now().Add(time.Hour)); gap != nil {
		t.Errorf("after the named time, got %v", gap)
	}
}
