package live

import (
	"fmt"
	"sync"
	"time"
)

// A reach says how far an attempt got.
type reach int

const (
	answered   reach = iota // something came back, be it an error
	notReached              // no connection
	silent                  // connected, but nothing came back in time
	ourselves               // it was given up, or never sent, for a reason of our own
)

// An address is taken for dead after dialsToOpen attempts in a row that found
// no connection. One that accepts connections and says nothing gets more:
// a single slow request may have been too much for it, as many as are in
// flight at a time may not.
const (
	dialsToOpen    = 2
	silencesToOpen = defaultMaxInFlight
)

// cooldown is after how long a dead address is tried again, by one request. It
// lets the second look of a run find an address that came back.
const cooldown = 5 * time.Second

// A service is one kind of answers of a server. One kind may hang while another
// comes: an API server without a store still tells its version and metrics.
type service string

const (
	itself  service = "itself"    // what it answers out of its own memory
	itStore service = "its store" // what it has to read first
	kubelet service = "a kubelet" // what it passes on; silence says nothing about the server
	// itsAdmission answers access reviews. They are creations, so a webhook can hold them up while reads work.
	itsAdmission service = "its admission"
)

// storeSilencesToOpen is silencesToOpen for a store, and for admission. If that many
// requests to it hang, so does the next.
const storeSilencesToOpen = 4

// A breaker remembers which addresses are dead, so that not each of the
// requests to one burns its timeout.
type breaker struct {
	mu   sync.Mutex
	down map[string]*outage
	up   map[string]bool // what answered, and has not been silent since
	now  func() time.Time
	// hasResumed says that a store has answered after it was taken for dead.
	hasResumed bool
}

type outage struct {
	dials    int
	silences map[service]int
	last     failure
	tried    time.Time
	reviewed time.Time // is tried for admission, which must not use up the attempts of the reads
}

func (o *outage) lastTry(of service) *time.Time {
	if of == itsAdmission && !o.isDead(itself) {
		return &o.reviewed
	}
	return &o.tried
}

func newBreaker() *breaker {
	return &breaker{down: map[string]*outage{}, up: map[string]bool{}, now: time.Now}
}

// isUp reports whether the last that was heard of the address is an answer.
func (b *breaker) isUp(addr string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.up[addr]
}

// isDead reports whether a service is taken for dead.
func (o *outage) isDead(of service) bool {
	return o != nil && (o.dials >= dialsToOpen || o.silences[itself] >= silencesToOpen || (of == itStore || of == itsAdmission) && o.silences[of] >= storeSilencesToOpen)
}

// hangs is open, but nothing is let through.
func (b *breaker) hangs(addr string, of service) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.down[addr].isDead(of)
}

// isDead reports whether the address is taken for dead and need not be tried,
// and why.
func (b *breaker) isDead(addr string, of service) (failure, bool) { return b.ask(addr, of, false) }

// refuses is isDead, but lets one through when the time has come. The others wait
// for what that one finds.
func (b *breaker) refuses(addr string, of service) (failure, bool) { return b.ask(addr, of, true) }

func (b *breaker) ask(addr string, of service, try bool) (failure, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	o := b.down[addr]
	if !o.isDead(of) {
		return failure{}, false
	}
	if tried := o.lastTry(of); b.now().Sub(*tried) >= cooldown {
		if try {
			*tried = b.now()
		}
		return failure{}, false
	}
	f := o.last
	f.note = fmt.Sprintf("not tried again after %d failures in a row", o.dials+o.silences[itself]+o.silences[itStore]+o.silences[itsAdmission])
	return f, true
}

// answers remembers that the address answered. A store that does is behind a
// server that does.
func (b *breaker) answers(addr string, of service) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.up[addr] = true
	o := b.down[addr]
	if o == nil {
		return
	}
	b.hasResumed = b.hasResumed || (of == itStore && o.silences[itStore] >= storeSilencesToOpen)
	o.dials, o.silences[itself], o.silences[of] = 0, 0, 0
	if o.silences[itStore] == 0 && o.silences[itsAdmission] == 0 {
		delete(b.down, addr)
	}
}

// fails remembers how an attempt at the address failed.
func (b *breaker) fails(addr string, of service, f failure) {
	switch f.how {
	case ourselves:
		return
	case answered:
		b.answers(addr, of)
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	o := b.down[addr]
	if o == nil {
		o = &outage{silences: map[service]int{}}
		b.down[addr] = o
	}
	if f.how == notReached {
		o.dials++
	} else {
		o.silences[of]++
	}
	if of == itself || f.how == notReached {
		delete(b.up, addr)
	}
	o.last, *o.lastTry(of) = f, b.now()
}

// Resumed reports whether the API server has served stored objects again, after such requests had timed out.
// Repeating them may then succeed.
func (s *Source) Resumed() bool {
	s.breaker.mu.Lock()
	defer s.breaker.mu.Unlock()
	return s.breaker.hasResumed
}
