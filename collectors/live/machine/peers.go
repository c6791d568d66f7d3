package machine

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/live/boltfile"
)

const (
	// peerWithin is how long another member may take to take a connection.
	peerWithin = 2 * time.Second
	// maxPeers is more than etcd's authors let a cluster have.
	maxPeers = 15
)

// peers looks whether the other members of the node's etcd can be reached.
func (s *Source) peers(ctx context.Context) ([]host.Peer, *collectors.Gap) {
	n := s.node()
	if !n.HasEtcd() {
		return nil, collectors.Gapf(collectors.OutOfScope, "this node runs no etcd")
	}
	if !n.InItsNetwork() {
		return nil, collectors.Gapf(collectors.NoPath, "ktriage is not in the node's network namespace").With("run it with hostNetwork")
	}
	var out []host.Peer
	for u, name := range s.members(ctx, n) {
		p, err := url.Parse(u)
		if err != nil || p.Host == "" || slices.Contains(n.Addresses, p.Hostname()) || len(out) == maxPeers {
			continue
		}
		out = append(out, host.Peer{Name: name, Addr: p.Host})
	}
	slices.SortFunc(out, func(a, b host.Peer) int { return strings.Compare(a.Name+a.Addr, b.Name+b.Addr) })
	var wg sync.WaitGroup
	for i := range out {
		wg.Go(func() { out[i].Failed = reach(ctx, out[i].Addr) })
	}
	wg.Wait()
	return out, nil
}

// reach tells why an address takes no connection; nothing if it does.
func reach(ctx context.Context, addr string) string {
	ctx, cancel := context.WithTimeout(ctx, peerWithin)
	defer cancel()
	c, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
	switch {
	case err == nil:
		c.Close()
		return ""
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case ctx.Err() != nil:
		return "connection timed out"
	}
	var op *net.OpError
	if errors.As(err, &op) {
		err = op.Err
	}
	return err.Error()
}

// members returns the peers' names by their URLs. If etcd does not list them, they come from its database or its
// command line. The command line has only those that existed when this member joined.
func (s *Source) members(ctx context.Context, n host.Node) map[string]string {
	if m, err := s.askMembers(ctx, n); err == nil {
		return m
	}
	s.storedOnce.Do(func() { s.stored = s.storedMembers(ctx, n) }) // two copies of the database could fill the disk
	if len(s.stored) > 0 {
		return s.stored
	}
	out := map[string]string{}
	for _, p := range staticetcd.ParseInitialCluster(n.Flag(host.Etcd, "initial-cluster", "")) {
		for _, u := range p.URLs {
			out[u] = p.Name
		}
	}
	return out
}

// storedMembersTime limits the reading of a large database.
const storedMembersTime = 5 * time.Second

// storedMembers reads the database of an etcd that rejects its own peer certificate, because that has expired.
// It is not read for any other failure, because the copy of a locked database would add to the load of a slow disk.
func (s *Source) storedMembers(ctx context.Context, n host.Node) map[string]string {
	pair, err := s.peerCertificate(n)
	if err != nil || time.Now().Before(pair.Leaf.NotAfter) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, storedMembersTime)
	defer cancel()
	members, _ := boltfile.Members(ctx, s.at(path.Join(n.EtcdDataDir().Hint(), "member/snap/db"))) // the command line remains
	names := map[string]string{}
	for _, m := range members {
		for _, u := range m.PeerURLs {
			names[u] = m.Name
		}
	}
	return names
}

func (s *Source) peerCertificate(n host.Node) (tls.Certificate, error) {
	m, _ := n.Manifest(host.Etcd)
	file := func(flag string) string { return s.at(m.OnHost(n.Flag(host.Etcd, flag, ""))) }
	return tls.LoadX509KeyPair(file("peer-cert-file"), file("peer-key-file"))
}

func (s *Source) askMembers(ctx context.Context, n host.Node) (map[string]string, error) {
	own, _, _ := strings.Cut(n.Flag(host.Etcd, "listen-peer-urls", ""), ",")
	b, err := s.getMembers(ctx, n, own)
	if err != nil {
		return nil, err
	}
	return host.ParseMembers(b)
}

// getMembers reads the member list from a peer URL, with the node's peer certificate.
func (s *Source) getMembers(ctx context.Context, n host.Node, peerURL string) ([]byte, error) {
	pair, err := s.peerCertificate(n)
	if err != nil && !strings.HasPrefix(peerURL, "http://") {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, peerWithin)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, peerURL+"/members", nil)
	if err != nil {
		return nil, err
	}
	t := &http.Transport{
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{pair}}, //nolint:gosec // nothing is sent that is secret
		DisableKeepAlives: true,
	}
	defer t.CloseIdleConnections()
	resp, err := t.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, smallFile))
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s answers %s", req.URL, resp.Status)
	}
	return b, nil
}

// advertised connects to the API server's advertised address if no interface has it.
func (s *Source) advertised(ctx context.Context) (host.Peer, *collectors.Gap) {
	n := s.node()
	ip := n.Flag(host.APIServer, "advertise-address", "")
	if net.ParseIP(ip) == nil || n.IsLocal(ip) || !n.InItsNetwork() {
		return host.Peer{}, collectors.Gapf(collectors.OutOfScope, "the API server advertises no external address")
	}
	addr := net.JoinHostPort(ip, n.Flag(host.APIServer, "secure-port", "6443"))
	return host.Peer{Name: ip, Addr: addr, Failed: reach(ctx, addr)}, nil
}
