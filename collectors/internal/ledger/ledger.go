// Package ledger counts the requests that ktriage sends to API servers, so that they can be told from the cluster's load.
package ledger

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/rights"
)

// A Ledger has the requests of one source. The zero value is empty, and is safe for concurrent use.
type Ledger struct {
	mu                 sync.Mutex
	answered, finished Counts
	direct             map[Server]bool // the servers that have answered at their own address
}

// Counts is the state of a Ledger at one moment.
type Counts map[entry]metrics.Amount

type entry struct {
	server  Server
	request metrics.OwnRequest
}

// A Server is who answered a request, as far as a client can tell.
type Server struct {
	route       string // the URL without its path
	certificate string // empty without TLS
}

// ServerAt returns the server that answered a URL of a [collectors.Request]. The certificate may be nil.
func ServerAt(way string, cert *collectors.Cert) Server {
	var s Server
	if u, err := url.Parse(way); err == nil {
		s.route = u.Scheme + "://" + u.Host
		if strings.HasPrefix(u.Scheme, "pod+") {
			pod, _, _ := strings.Cut(strings.TrimPrefix(u.Path, "/"), "/")
			s.route += "/" + pod
		}
	}
	if cert != nil {
		s.certificate = cert.Issuer + " " + cert.Serial
	}
	return s
}

// isShared reports whether the route is the kubeconfig's address, which may be that of a load balancer.
func (s Server) isShared() bool { return strings.HasPrefix(s.route, "kube:") }

// A Response is the start of an answer to one HTTP request.
type Response struct {
	Server  Server
	Method  string
	Path    string // at the server, without the prefix of an access proxy
	IsWatch bool
	Status  int
	Elapsed time.Duration
}

// request returns the labels under which an API server counts the response. It is false for a path that is no resource.
// It is also false for a failure: that is a sign of the server's health, whoever has met it.
func (r Response) request() (metrics.OwnRequest, bool) {
	right := rights.Of(collectors.Request{Verb: collectors.Get, URL: "kube:" + r.Path})
	isServed := r.Status/100 == 2 || r.Status == 404
	if len(right) == 0 || right[0].Resource == "" || !isServed {
		return metrics.OwnRequest{}, false
	}
	request := metrics.OwnRequest{Verb: r.Method, Group: right[0].Group, Code: r.Status}
	request.Resource, request.Subresource, _ = strings.Cut(right[0].Resource, "/")
	switch {
	case r.IsWatch:
		request.Verb = "WATCH"
	case request.Subresource == "log":
		request.Verb = "CONNECT"
	case r.Method == "GET" && right[0].Verb == "list":
		request.Verb = "LIST"
	}
	return request, true
}

// Add counts a response that has begun. The caller calls finish once, when the response has ended.
func (l *Ledger) Add(r Response) (finish func()) {
	request, counts := r.request()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.direct == nil {
		l.answered, l.finished, l.direct = Counts{}, Counts{}, map[Server]bool{}
	}
	if !r.Server.isShared() {
		l.direct[r.Server] = true
	}
	if !counts {
		return func() {}
	}
	key, one := entry{server: r.Server, request: request}, metrics.Amount{Count: 1, Seconds: r.Elapsed.Seconds()}
	l.answered[key] = l.answered[key].Add(one)
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.finished[key] = l.finished[key].Add(one)
	}
}

// Finished returns the requests that have ended. It is called just before a scrape is sent.
func (l *Ledger) Finished() Counts {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.finished)
}

// Counters returns the requests that a server may have counted, when its response to a scrape has just begun.
// finished is what [Ledger.Finished] returned for that scrape. The result is never nil.
func (l *Ledger) Counters(scraped Server, finished Counts) []metrics.OwnCounter {
	l.mu.Lock()
	defer l.mu.Unlock()
	isIdentified := l.identifies(scraped)
	keys := slices.SortedFunc(maps.Keys(l.answered), func(a, b entry) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	counters, index := []metrics.OwnCounter{}, map[metrics.OwnRequest]int{}
	for _, key := range keys {
		request := key.request
		switch {
		case key.server == scraped:
		case key.server.isShared():
			request.MayBeElsewhere = !isIdentified || key.server.certificate != scraped.certificate
		default:
			continue
		}
		i, isKnown := index[request]
		if !isKnown {
			i, index[request] = len(counters), len(counters)
			counters = append(counters, metrics.OwnCounter{OwnRequest: request})
		}
		counters[i].Answered = counters[i].Answered.Add(l.answered[key])
		counters[i].Finished = counters[i].Finished.Add(finished[key])
	}
	return counters
}

// identifies reports whether a server's certificate tells it from the other servers behind a load balancer.
// kubeadm issues one to each API server, but other installers give them all the same.
func (l *Ledger) identifies(s Server) bool {
	for other := range l.direct {
		if other != s && other.certificate == s.certificate {
			return false
		}
	}
	return !s.isShared() && s.certificate != ""
}
