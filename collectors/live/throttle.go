package live

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// retries is how often a request is repeated after a 429 whose Retry-After is short enough to wait for.
const retries = 2

// refusalsToStop is after how many long refusals in a row a server counts as refusing everything.
const refusalsToStop = 4

// retryAfter returns how long a response asks the client to wait, or a second if it does not say.
func retryAfter(h http.Header, now time.Time) time.Duration {
	text := h.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(text); err == nil {
		return max(0, date.Sub(now).Round(time.Second))
	}
	return time.Second
}

// A refusal is a response with a Retry-After that is too long to wait for.
type refusal struct {
	until time.Time
	who   string // the request, with which the gap's detail starts
	gap   *collectors.Gap
}

// refusals keep requests from being sent before the time that their server has named.
type refusals struct {
	mu      sync.Mutex
	servers map[string]*serverRefusals
}

type serverRefusals struct {
	byPath map[string]refusal
	inARow int
	last   refusal
}

// add remembers that a server has refused a request for a path.
func (r *refusals) add(addr, path string, refused refusal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.servers == nil {
		r.servers = map[string]*serverRefusals{}
	}
	if r.servers[addr] == nil {
		r.servers[addr] = &serverRefusals{byPath: map[string]refusal{}}
	}
	server := r.servers[addr]
	server.byPath[path], server.last = refused, refused
	server.inARow++
}

// served remembers that a server has not refused a request. Health checks say nothing about the others, because APF exempts them.
func (r *refusals) served(addr, path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if server := r.servers[addr]; server != nil && !isHealthPath(path) {
		server.inARow = 0
	}
}

// pending returns the gap of a request that must not be sent yet, or nil.
func (r *refusals) pending(who, addr, path string, now time.Time) *collectors.Gap {
	r.mu.Lock()
	defer r.mu.Unlock()
	server := r.servers[addr]
	if server == nil {
		return nil
	}
	refused := server.byPath[path]
	if !now.Before(refused.until) && server.inARow >= refusalsToStop && !isHealthPath(path) {
		refused = server.last
	}
	if !now.Before(refused.until) {
		return nil
	}
	gap := *refused.gap
	if rest, ok := strings.CutPrefix(gap.Detail, refused.who); ok {
		gap.Detail = who + rest
	}
	gap.Note = "not sent, because of the Retry-After of an earlier response"
	return &gap
}

// refusedFor adds to a gap how long its server wants to be left alone.
func refusedFor(gap *collectors.Gap, wait time.Duration) *collectors.Gap {
	refused := *gap
	refused.Detail += fmt.Sprintf(" (Retry-After: %.0f seconds)", wait.Seconds())
	if refused.Remedy == "" {
		refused.Remedy = "repeat the command after that time, or run ktriage on a control-plane node"
	}
	return &refused
}
