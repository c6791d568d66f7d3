package live

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/url"
	"sync"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/live/relay"
)

// ServeEtcdRelay is the far end of an [EtcdRelay], until the input ends. own says how to find this machine's etcd.
func ServeEtcdRelay(own Config, in io.Reader, out io.Writer) {
	node := &relayNode{own: own, sources: map[string]*Source{}}
	relay.Server[relayedRequest, relayedReply, relayedMember]{Call: node.answer, Dial: node.dial}.Serve(in, out)
}

type relayNode struct {
	own Config

	mu      sync.Mutex
	sources map[string]*Source
}

func (n *relayNode) open(r relayedConfig) *Source {
	c := n.own
	c.Etcd = EtcdFlags{Endpoints: r.Endpoints, Fallback: r.Fallback, Store: r.Store, User: r.User, Password: r.Password}
	c.RequestTimeout, c.etcdTimeout, c.MinQueueWait = r.RequestTimeout, r.EtcdTimeout, r.Queue
	c.MaxInFlight, c.Burst, c.QPS = r.MaxInFlight, r.Burst, r.QPS
	c.selection = &r.Selection
	s, _ := New(c) // it never fails
	return s
}

// source returns the request's source, or nil if the request closes it.
func (n *relayNode) source(r relayedRequest) *Source {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.sources[r.Source]
	switch {
	case r.Way == "" && s != nil:
		delete(n.sources, r.Source)
		s.Close()
	case r.Way != "" && s == nil:
		n.sources[r.Source] = n.open(r.Config)
	}
	return n.sources[r.Source]
}

func (n *relayNode) answer(ctx context.Context, r relayedRequest) relayedReply {
	s := n.source(r)
	if u, err := url.Parse(r.Way); s == nil || err != nil || !isAboutEtcd(u) {
		return relayedReply{Gap: collectors.Gapf(collectors.NotAsked, "%q is not a request about etcd", r.Way)}
	}
	reply, gap := s.ask(ctx, attempt{Request: collectors.Request{Verb: r.Verb, URL: r.Way}, way: r.Way, within: r.Within, connect: r.Connect})
	if gap != nil {
		return relayedReply{Gap: gap}
	}
	defer reply.Body.Close()
	body, err := io.ReadAll(io.LimitReader(reply.Body, maxMember))
	if err != nil {
		return relayedReply{Gap: collectors.AsGap(err, collectors.Malformed)}
	}
	return relayedReply{Elapsed: reply.Elapsed, Status: reply.Status, From: reply.From, Media: reply.Media, Cert: reply.Cert, Body: body}
}

func (n *relayNode) dial(ctx context.Context, m relayedMember) (net.Conn, error) {
	s := n.open(m.Config)
	s.etcd.adopt(s.config.findEtcd(m.Hints))
	conf, err := s.EtcdTLS(m.Address)
	if err != nil {
		return nil, err
	}
	plain := &net.Dialer{Timeout: s.config.RequestTimeout}
	if conf == nil {
		return plain.DialContext(ctx, "tcp", m.Address)
	}
	conf.NextProtos = []string{"h2"}
	return (&tls.Dialer{NetDialer: plain, Config: conf}).DialContext(ctx, "tcp", m.Address)
}
