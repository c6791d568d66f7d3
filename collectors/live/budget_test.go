package live

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

func wantSpent(t *testing.T, gap *collectors.Gap, of string) {
	t.Helper()
	wantGap(t, gap, collectors.NotAsked)
	if gap != nil && (!strings.Contains(gap.Detail, "the budget of "+of+" is spent") || !strings.Contains(gap.Remedy, "--budget")) {
		t.Errorf("got %q (%q), want it to name the budget of %s", gap.Detail, gap.Remedy, of)
	}
}

func TestABudgetOfRequestsIsKept(t *testing.T) {
	s, srv := newKubeSource(t, func(http.ResponseWriter, *http.Request) {})
	s.limit = newLimiter(1, 1000, 1000, Budget{Requests: 4})
	first := collectors.Request{Verb: collectors.Get, URL: "kube:/livez", Sample: collectors.First}
	last := first
	last.Sample = collectors.Last
	once := func(path string) *collectors.Gap {
		_, _, gap := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "kube:" + path})
		return gap
	}
	if _, _, gap := fetch(t, s, first); gap != nil { // pays for its second look too
		t.Fatal(gap)
	}
	for _, path := range []string{"/a", "/b"} {
		if gap := once(path); gap != nil {
			t.Fatal(gap)
		}
	}
	wantSpent(t, once("/c"), "4 requests")
	if _, _, gap := fetch(t, s, last); gap != nil {
		t.Errorf("the second look was paid for: %v", gap)
	}
	wantSpent(t, once("/d"), "4 requests")
	if n := srv.requests.Load(); n != 4 {
		t.Errorf("the server got %d requests, want 4", n)
	}
}

func TestABudgetOfRequestsBoundsPages(t *testing.T) {
	s, srv := newKubeSource(t, func(w http.ResponseWriter, r *http.Request) {})
	s.limit = newLimiter(1, 1000, 1000, Budget{Requests: 2})
	r := collectors.Request{Verb: collectors.List, URL: "kube:/api/v1/pods"}
	for range 2 {
		if _, _, gap := fetch(t, s, r); gap != nil {
			t.Fatal(gap)
		}
	}
	_, _, gap := fetch(t, s, r)
	wantSpent(t, gap, "2 requests")
	if n := srv.requests.Load(); n != 2 {
		t.Errorf("the server got %d requests, want 2", n)
	}
}

func TestABudgetOfBytesEndsAReply(t *testing.T) {
	s, _ := newKubeSource(t, func(w http.ResponseWriter, r *http.Request) {
		chunk := []byte(strings.Repeat("x", 4096))
		for range 8192 {
			if _, err := w.Write(chunk); err != nil {
				return
			}
		}
	})
	const most = 1 << 20
	s.limit = newLimiter(1, 1000, 1000, Budget{Bytes: most})
	_, _, gap := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "kube:/big"})
	wantSpent(t, gap, "1048576 bytes")
	if got := s.Cost().Bytes; got < most || got > most+(8<<20) {
		t.Errorf("%d bytes of 32 MiB were received, want %d and what was under way", got, most)
	}
	_, _, gap = fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "kube:/livez"})
	wantSpent(t, gap, "1048576 bytes")
}

func TestASecondLookHasItsBytes(t *testing.T) {
	p := purse{Budget: Budget{Bytes: 100}, owed: map[string]int64{}}
	first := collectors.Request{Verb: collectors.Scrape, URL: "a", Sample: collectors.First}
	other := collectors.Request{Verb: collectors.Get, URL: "b"}
	last := first
	last.Sample = collectors.Last
	if err := p.pay(first, 0); err != nil {
		t.Fatal(err)
	}
	p.owes(first, 60)
	var spent *spentError
	if err := p.pay(other, 60); !errors.As(err, &spent) {
		t.Errorf("60 of 100 bytes are spent and 60 are owed: got %v, want the budget spent", err)
	}
	if err := p.pay(last, 60); err != nil {
		t.Errorf("the second look: %v", err)
	}
}

func TestOfABudgetTheMostValuableHasTheFirstShare(t *testing.T) {
	l := newLimiter(1, 1000, 1000, Budget{Requests: 9})
	for _, c := range []struct {
		a, b waiter
		want bool
	}{
		{waiter{urgency: 1, value: 1}, waiter{value: 9}, true},
		{waiter{value: 9}, waiter{value: 2}, true},
		{waiter{value: 2}, waiter{value: 9}, false},
	} {
		if got := l.before(&c.a, &c.b); got != c.want {
			t.Errorf("%+v before %+v: got %v", c.a, c.b, got)
		}
	}
}

func TestAServerThatTurnsRequestsAwayIsSpared(t *testing.T) {
	busy := true
	s, _ := newKubeSource(t, func(w http.ResponseWriter, r *http.Request) {
		if busy {
			w.Header().Set("Retry-After", "0")
			w.WriteHeader(http.StatusTooManyRequests)
		}
	})
	most := func() int {
		s.limit.mu.Lock()
		defer s.limit.mu.Unlock()
		for _, n := range s.limit.most {
			return n
		}
		return 0 // as many as may be
	}
	get := func() *collectors.Gap {
		_, _, gap := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "kube:/livez"})
		return gap
	}
	if gap := get(); gap == nil {
		t.Fatal("got an answer, want it turned away")
	}
	if got := most(); got != 1 {
		t.Errorf("%d requests at a time may go to a server that is too busy, want 1", got)
	}
	busy = false
	for range defaultMaxInFlight {
		if gap := get(); gap != nil {
			t.Fatal(gap)
		}
	}
	if got := most(); got != 0 {
		t.Errorf("%d requests at a time may go to it when it has recovered, want no such bound", got)
	}
}

func TestAServerThatAnswersSlowlyIsSpared(t *testing.T) {
	s, _ := newKubeSource(t, func(http.ResponseWriter, *http.Request) { time.Sleep(1100 * time.Millisecond) })
	s.config.RequestTimeout = 2 * time.Second
	if _, _, gap := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "kube:/livez"}); gap != nil {
		t.Fatal(gap)
	}
	s.limit.mu.Lock()
	defer s.limit.mu.Unlock()
	if len(s.limit.most) != 1 {
		t.Error("a server that took more than half of its time is asked as before")
	}
}
