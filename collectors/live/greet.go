package live

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/ktriage/ktriage/collectors"
	certs "github.com/ktriage/ktriage/collectors/certificates"
)

// guardedPortTimeout bounds a handshake with a port that a firewall may hide, such as etcd's from a workstation.
const guardedPortTimeout = 2 * time.Second

// greet performs a TLS handshake without verification and returns the server's
// certificates. It sends no request and no credential.
func (s *Source) greet(ctx context.Context, a attempt, u *url.URL) (*collectors.Reply, *collectors.Gap) {
	conf := &tls.Config{ServerName: u.Query().Get("name")}
	addr, dial := u.Host, s.dial
	switch u.Scheme {
	case "tls":
	case "pod+https":
		return s.greetPod(ctx, a, u, conf)
	case "kube", "apiserver":
		k, gap := s.kube()
		if gap != nil {
			return nil, gap.Prefix(a.way + ": ")
		}
		if conf.ServerName == "" {
			conf.ServerName = k.tls.ServerName
		}
		target := url.URL{Scheme: "https", Host: u.Host}
		if u.Scheme == "kube" {
			target.Host, addr = k.base.Host, k.addr
		}
		if proxy, err := k.proxy()(&http.Request{URL: &target}); err == nil && proxy != nil {
			a.proxy, dial = proxy.Host, dialThroughProxy(proxy, k.tls, s.dial)
		}
	case "etcd":
		access := s.etcd.current(s.config)
		if access.isPlain(u.Host) {
			return nil, collectors.Gapf(collectors.OutOfScope, "%s: the connection does not use TLS", a.way)
		}
		if access.tls == nil {
			return s.greetEtcdAnonymously(ctx, a, addr)
		}
		dial = hangUpIfAsked(conf, dial)
	default:
		return nil, collectors.Gapf(collectors.NotAsked, "%s: unsupported request for a live cluster", a.way)
	}
	if conf.ServerName == "" {
		conf.ServerName, _, _ = net.SplitHostPort(addr)
	}
	return s.handshakeOnly(ctx, a, a.way, "tls "+addr, addr, conf, dial)
}

// hangUpIfAsked closes the connection when the server asks for a client certificate, so etcd sees a TCP health
// check (EOF) and logs no authentication failure. Its peer port would reject a certificate for another address.
func hangUpIfAsked(conf *tls.Config, dial dialFunc) dialFunc {
	var conn net.Conn
	conf.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		conn.Close()
		return nil, net.ErrClosed
	}
	return func(ctx context.Context, network, addr string) (_ net.Conn, err error) {
		conn, err = dial(ctx, network, addr)
		return conn, err
	}
}

// greetEtcdAnonymously reads etcd's serving certificate in a run that is not expected to reach etcd.
func (s *Source) greetEtcdAnonymously(ctx context.Context, a attempt, addr string) (*collectors.Reply, *collectors.Gap) {
	conf := &tls.Config{}
	dial := hangUpIfAsked(conf, s.dial)
	a.within = min(a.within, guardedPortTimeout)
	reply, gap := s.handshakeOnly(ctx, a, a.way, "tls "+addr, addr, conf, dial)
	if gap == nil || gap.Reason == collectors.Canceled {
		return reply, gap
	}
	return nil, collectors.Gapf(collectors.OutOfScope, "etcd's certificate cannot be read from here: %s", gap.Detail).
		With("run ktriage on a control-plane node")
}

// greetPod does so at a port of a pod. If the port-forward is forbidden, a run inside the cluster connects to the pod's
// address. A NetworkPolicy may prevent that, so the missing permission remains the reason of a failure.
func (s *Source) greetPod(ctx context.Context, a attempt, u *url.URL, conf *tls.Config) (*collectors.Reply, *collectors.Gap) {
	reply, gap := s.throughPod(ctx, a, u, func(a attempt, p podPort, _ *kube, who, addr string, dial dialFunc) (*collectors.Reply, *collectors.Gap) {
		server := "pod " + p.pod() + ":" + p.port
		if addr != "" {
			server = "tls " + addr
		}
		return s.handshakeOnly(ctx, a, who, server, addr, conf, dial)
	})
	ip := net.ParseIP(a.PodIP)
	if gap == nil || gap.Reason != collectors.Forbidden || ip == nil || !s.isInPod() {
		return reply, gap
	}
	p, _ := parsePod(u)
	addr := net.JoinHostPort(ip.String(), p.port)
	a.within = min(a.within, guardedPortTimeout)
	if reply, failure := s.handshakeOnly(ctx, a, a.way, "tls "+addr, addr, conf, s.dial); failure == nil {
		return reply, nil
	}
	return nil, gap
}

// isInPod reports whether the run is in a pod of the cluster that it examines.
func (s *Source) isInPod() bool {
	k, gap := s.kube()
	return gap == nil && k.base.Hostname() == s.config.Getenv("KUBERNETES_SERVICE_HOST")
}

// handshakeOnly dials and agrees on TLS. What the server showed counts, even if
// it then turns us away.
func (s *Source) handshakeOnly(ctx context.Context, a attempt, who, server, addr string, conf *tls.Config, dial dialFunc) (*collectors.Reply, *collectors.Gap) {
	if f, dead := s.breaker.refuses(server, itself); dead {
		return nil, f.gap(who)
	}
	release, err := s.turn(ctx, server, a.Request)
	if err != nil {
		return nil, noTurn(ctx, err).gap(who)
	}
	defer release()
	inner, cancel := context.WithTimeoutCause(ctx, a.within, &lateError{a.within})
	defer cancel()
	began, at := time.Now(), stageConnect
	fail := func(err error) (*collectors.Reply, *collectors.Gap) {
		if cause := context.Cause(inner); cause != nil {
			err = cause
		}
		f := explain(ctx, err, at, a.within).behindProxy(a.proxy, err, at)
		s.breaker.fails(server, itself, f)
		return nil, f.gap(who)
	}
	raw, err := dial(inner, "tcp", addr)
	if err != nil {
		return fail(err)
	}
	defer raw.Close()
	at = stageTLS
	var shown []*x509.Certificate
	conf.MinVersion, conf.InsecureSkipVerify = tls.VersionTLS12, true // it is looked at, not trusted
	conf.VerifyConnection = func(cs tls.ConnectionState) error {
		shown = cs.PeerCertificates
		return nil
	}
	c := tls.Client(raw, conf)
	if err := c.HandshakeContext(inner); err != nil && len(shown) == 0 {
		return fail(err)
	}
	c.Close()
	s.breaker.answers(server, itself)
	now := time.Now()
	return &collectors.Reply{
		At: now, Elapsed: now.Sub(began), From: a.way, Media: "application/x-pem-file", Cert: certOf(shown[0]),
		Body: io.NopCloser(bytes.NewReader(certs.Write(shown))),
	}, nil
}
