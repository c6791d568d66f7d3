package live

import (
	"context"
	"net/url"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/internal/ledger"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// A Source asks a live cluster. It is safe for use by several goroutines.
type Source struct {
	config     Config
	limit      *limiter
	breaker    *breaker
	busy       busyServers
	refusals   refusals
	sent       ledger.Ledger
	looks      *looks
	transports *transports
	tunnels    *tunnels
	etcd       *members
	execPods   execPods
	relay      *relayState
	kube       func() (*kube, *collectors.Gap) // reads the kubeconfig once

	metricsToken metricsToken
}

// New makes a Source. It reads no file and dials nobody: the first request
// that needs to does.
func New(c Config) (*Source, error) {
	c = c.withDefaults()
	s := &Source{
		config:     c,
		limit:      newLimiter(c.MaxInFlight, c.QPS, c.Burst, c.Budget),
		breaker:    newBreaker(),
		looks:      newLooks(c.MinQueueWait),
		transports: newTransports(),
		tunnels:    newTunnels(c.MaxInFlight),
		etcd:       newMembers(),
		relay:      newRelayState(),
	}
	s.kube = sync.OnceValues(func() (*kube, *collectors.Gap) {
		k, gap := s.openKube()
		if gap != nil {
			c.Access.UnusableKubeconfig(gap)
			return nil, gap
		}
		c.Access.Server(k.given.Server)
		return k, nil
	})
	return s, nil
}

// WaitForEtcd gives each etcd member at least that long to answer a call. The time for a connection stays as it is, so a member
// that cannot be reached fails as soon as before. It must be called before the first request.
func (s *Source) WaitForEtcd(timeout time.Duration) {
	s.config.etcdTimeout = timeout
	s.looks.least = max(s.looks.least, timeout) // the calls of a slow member keep their slots for that long
}

// Cost tells what the Source has asked so far.
func (s *Source) Cost() collectors.Cost { return s.limit.cost() }

// Close ends the connections that are kept for later requests.
func (s *Source) Close() error {
	s.closeRelayed()
	s.tunnels.close()
	s.etcd.close()
	s.transports.close()
	return nil
}

// Fetch answers a request as collectors.Source says. A Last request waits for
// its window first, and takes no part of any bound while it does.
func (s *Source) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	s.looks.begin(r)
	if gap := s.looks.justTimedOut(r); gap != nil {
		return nil, gap
	}
	if err := s.looks.wait(ctx, r); err != nil {
		return nil, stopped(ctx, stageStart).gap(r.URL).At(r.URL)
	}
	began := time.Now()
	reply, way, gap := inTurn(ctx, s.openFirst(s.looks.ways(r)), s.config.patience(r.Urgency), s.config.impatience(), func(way string, within time.Duration) (*collectors.Reply, *collectors.Gap) {
		reply, gap := s.ask(ctx, attempt{Request: r, way: way, within: within, connect: s.config.connectWithin(within)})
		if gap != nil {
			reply, gap = nil, s.attributeToPath(principal.Reclassify(gap.At(way)))
		}
		s.config.Access.Observe(r.Verb, way, gap)
		return reply, gap
	})
	if gap != nil {
		s.looks.failed(r, began, gap)
		return nil, gap
	}
	s.looks.answered(r, reply.At, way)
	return reply, nil
}

// An attempt is a request by one of its ways.
type attempt struct {
	collectors.Request
	way    string        // the URL that is asked
	within time.Duration // how long it may take until an answer begins

	connect time.Duration // how much of that a connection may take
	proxy   string        // host:port of the forward proxy; empty without one

	prefix      string // of the path of the kubeconfig's server, such as /k8s/clusters/c-1
	accessProxy string // names that server, if it is an access proxy

	accept string        // replaces the Accept header of the verb
	stream time.Duration // how long a watch stays open
}

// ask asks one way.
func (s *Source) ask(ctx context.Context, a attempt) (*collectors.Reply, *collectors.Gap) {
	if ctx.Err() != nil {
		return nil, stopped(ctx, stageStart).gap(a.way)
	}
	u, err := url.Parse(a.way)
	if err != nil {
		return nil, collectors.Gapf(collectors.Bug, "%q is not a URL", a.way)
	}
	if s.config.Etcd.Relay != nil && isAboutEtcd(u) {
		return s.askRelay(ctx, a, u)
	}
	switch a.Verb {
	case collectors.Greet:
		return s.greet(ctx, a, u)
	case collectors.Ping:
		return s.ping(ctx, a)
	case collectors.Review:
		return s.review(ctx, a, u)
	case sample.Watch, sample.Census, sample.Names, sample.Size, sample.Diff, sample.PollRequests, sample.PollQueues:
		return s.sample(ctx, a, u)
	}
	switch u.Scheme {
	case "kube":
		return s.askKube(ctx, a, u)
	case "apiserver":
		return s.askAPIServer(ctx, a, u)
	case "pod+http", "pod+https":
		return s.askPod(ctx, a, u)
	case "etcd":
		return s.askEtcd(ctx, a, u)
	case "http":
		return s.askPlain(ctx, a, u)
	case "probe":
		return s.probe(ctx, a, u)
	case "dns", "pod+dns":
		return s.askDNS(ctx, a, u)
	case "config":
		return s.askGiven(a.way, u)
	}
	return nil, collectors.Gapf(collectors.NotAsked, "%s: unsupported request for a live cluster", a.way)
}
