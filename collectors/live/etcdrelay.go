package live

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/live/etcdauth"
	"github.com/ktriage/ktriage/internal/live/relay"
)

// An EtcdRelay reaches etcd through a ktriage on a node, which runs [ServeEtcdRelay]. That process finds the endpoints and the
// client certificate, and makes and times each request. No key leaves the node.
type EtcdRelay struct {
	*relay.Client
	Host string // as ssh takes it
}

// ConnectEtcdRelay returns once the process at the far end of two streams has answered.
func ConnectEtcdRelay(ctx context.Context, host string, output io.Reader, input io.WriteCloser) (*EtcdRelay, error) {
	client, err := relay.Connect(ctx, output, input)
	if err != nil {
		return nil, err
	}
	if err := client.Call(ctx, relayedRequest{}, new(relayedReply)); err != nil {
		client.Close()
		return nil, err
	}
	return &EtcdRelay{client, host}, nil
}

// relayedConfig is the part of a [Config] that the node needs.
type relayedConfig struct {
	Endpoints, Fallback                []string
	Store, User, Password              string
	RequestTimeout, EtcdTimeout, Queue time.Duration
	MaxInFlight, Burst                 int
	QPS                                float64
	Selection                          selectedCluster
}

// A relayedRequest is one way of a request. Without a way, it closes the source.
type relayedRequest struct {
	Source          string // identifies the Source, since each has its own connections and remembers its own failures
	Config          relayedConfig
	Verb            collectors.Verb
	Way             string
	Within, Connect time.Duration
}

type relayedReply struct {
	Gap         *collectors.Gap
	Elapsed     time.Duration
	Status      int
	From, Media string
	Cert        *collectors.Cert
	Body        []byte
}

// A relayedMember is the target of a gRPC connection.
type relayedMember struct {
	Config  relayedConfig
	Hints   url.Values // of the request for config:/etcd
	Address string
}

// relayState is what a Source keeps for its relay.
type relayState struct {
	id    string
	hints atomic.Pointer[url.Values]
}

func newRelayState() *relayState { return &relayState{id: rand.Text()} }

// isAboutEtcd reports whether the node of a relay answers a request. Plain HTTP is used only for etcd's metrics.
func isAboutEtcd(u *url.URL) bool {
	isOfNode := u.Path == "/etcd" || u.Path == "/etcd-settings" || strings.HasPrefix(u.Path, "/disk/")
	return u.Scheme == "etcd" || u.Scheme == "http" || (u.Scheme == "config" && isOfNode)
}

func (s *Source) relayedConfig() relayedConfig {
	c := s.config
	endpoints := c.Etcd.Endpoints
	if len(endpoints) == 0 {
		endpoints = split([]string{c.Getenv("ETCDCTL_ENDPOINTS")})
	}
	return relayedConfig{
		Endpoints: endpoints, Fallback: c.Etcd.Fallback, Store: c.Etcd.Store, User: c.Etcd.User, Password: c.Etcd.Password,
		RequestTimeout: c.RequestTimeout, EtcdTimeout: c.etcdTimeout, Queue: c.MinQueueWait,
		MaxInFlight: c.MaxInFlight, Burst: c.Burst, QPS: c.QPS, Selection: s.selectedCluster(),
	}
}

func (s *Source) askRelay(ctx context.Context, a attempt, u *url.URL) (*collectors.Reply, *collectors.Gap) {
	node := s.config.Etcd.Relay
	request := relayedRequest{Source: s.relay.id, Config: s.relayedConfig(), Verb: a.Verb, Way: a.way, Within: a.within, Connect: a.connect}
	var r relayedReply
	switch err := node.Call(ctx, request, &r); {
	case ctx.Err() != nil:
		return nil, stopped(ctx, stageWaiting).gap(a.way)
	case err != nil:
		return nil, collectors.Gapf(collectors.NoPath, "%s: the ssh connection to %s was lost: %s", a.way, node.Host, quote(err.Error())).
			With("check that " + node.Host + " is up, or name another control-plane node: --ssh=HOST")
	case r.Gap != nil:
		return nil, r.Gap
	}
	if u.Scheme == "config" && u.Path == "/etcd" {
		s.adoptRelayed(u.Query(), r.Body)
	}
	body := io.NopCloser(bytes.NewReader(r.Body))
	return &collectors.Reply{At: time.Now(), Elapsed: r.Elapsed, Status: r.Status, From: r.From, Media: r.Media, Cert: r.Cert, Body: body}, nil
}

// adoptRelayed prepares [Source.EtcdDial] and [Source.EtcdLogin] for the access that the node has found.
func (s *Source) adoptRelayed(hints url.Values, body []byte) {
	s.relay.hints.Store(&hints)
	access := etcdAccess{open: true} // the node adds TLS
	if found := new(etcd.Access); json.Unmarshal(body, found) == nil && found.User != "" {
		access.login = etcdauth.Login{User: s.config.Etcd.User, Password: s.config.Etcd.Password}
	}
	s.etcd.adopt(access)
}

// EtcdDial returns how code that changes etcd connects to host:port, or nil if it dials directly.
func (s *Source) EtcdDial() func(ctx context.Context, address string) (net.Conn, error) {
	node := s.config.Etcd.Relay
	if node == nil {
		return nil
	}
	return func(ctx context.Context, address string) (net.Conn, error) {
		member := relayedMember{Config: s.relayedConfig(), Address: address}
		member.Config.User, member.Config.Password = "", "" // the caller logs in over the connection
		if hints := s.relay.hints.Load(); hints != nil {
			member.Hints = *hints
		}
		conn, err := node.Dial(ctx, member)
		if err != nil {
			return nil, fmt.Errorf("through %s: %s", node.Host, quote(err.Error()))
		}
		return conn, nil
	}
}

// closeRelayed has the node close this Source's connections. It does not wait, because the node may no longer answer.
func (s *Source) closeRelayed() {
	if node := s.config.Etcd.Relay; node != nil {
		go node.Call(context.Background(), relayedRequest{Source: s.relay.id}, new(relayedReply))
	}
}
