package live

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/functions"
)

// resendAfter is when a query over UDP is taken for lost.
const resendAfter = time.Second

var recordTypes = map[string]dnsmessage.Type{"A": dnsmessage.TypeA, "AAAA": dnsmessage.TypeAAAA, "PTR": dnsmessage.TypePTR}

// askDNS answers dns://host:port/NAME?type=A over UDP, as pods ask, and pod+dns over TCP, which is all that a port-forward carries.
func (s *Source) askDNS(ctx context.Context, a attempt, u *url.URL) (*collectors.Reply, *collectors.Gap) {
	name, err := dnsmessage.NewName(path.Base(u.Path) + ".")
	kind, known := recordTypes[u.Query().Get("type")]
	if err != nil || !known {
		return nil, collectors.Gapf(collectors.NotAsked, "%s is no DNS query", a.way)
	}
	q := dnsmessage.Question{Name: name, Type: kind, Class: dnsmessage.ClassINET}
	if u.Scheme == "dns" {
		return s.resolve(ctx, a, a.way, "udp", u.Host, q, s.dial)
	}
	return s.throughPod(ctx, a, u, func(a attempt, _ podPort, _ *kube, who, addr string, dial dialFunc) (*collectors.Reply, *collectors.Gap) {
		return s.resolve(ctx, a, who, "tcp", addr, q, dial)
	})
}

// resolve waits for no turn, because it asks nothing of the control plane.
func (s *Source) resolve(run context.Context, a attempt, who, network, addr string, q dnsmessage.Question, dial dialFunc) (*collectors.Reply, *collectors.Gap) {
	within := s.config.connectWithin(a.within)
	ctx, cancel := context.WithTimeoutCause(run, within, &lateError{within})
	defer cancel()
	var m dnsmessage.Message
	conn, err := dial(ctx, network, addr)
	if err == nil {
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { conn.Close() })() // a port-forward has no deadlines
		m, err = query(conn, network == "tcp", q)
	}
	if err != nil {
		if cause := context.Cause(ctx); cause != nil {
			err = cause
		}
		return nil, explain(run, err, stageWaiting, within).gap(who)
	}
	out := functions.Response{Code: int(m.RCode)}
	for _, r := range m.Answers {
		switch b := r.Body.(type) {
		case *dnsmessage.AResource:
			out.Answers = append(out.Answers, netip.AddrFrom4(b.A).String())
		case *dnsmessage.AAAAResource:
			out.Answers = append(out.Answers, netip.AddrFrom16(b.AAAA).String())
		case *dnsmessage.PTRResource:
			out.Answers = append(out.Answers, b.PTR.String())
		}
	}
	return asJSON(a.way, out)
}

// query sends a question until it is answered or conn is closed.
func query(conn net.Conn, stream bool, q dnsmessage.Question) (m dnsmessage.Message, _ error) {
	id := uint16(rand.Uint32())
	request, err := (&dnsmessage.Message{Header: dnsmessage.Header{ID: id, RecursionDesired: true}, Questions: []dnsmessage.Question{q}}).Pack()
	if err != nil {
		return m, err
	}
	if stream {
		request = append(binary.BigEndian.AppendUint16(nil, uint16(len(request))), request...)
	}
	for {
		if _, err := conn.Write(request); err != nil {
			return m, err
		}
		response, err := receive(conn, stream)
		switch {
		case !stream && errors.Is(err, os.ErrDeadlineExceeded):
		case err != nil:
			return m, err
		case m.Unpack(response) != nil || !m.Response || m.ID != id:
			return m, errors.New("the response is not one to the DNS query")
		default:
			return m, nil
		}
	}
}

func receive(conn net.Conn, stream bool) ([]byte, error) {
	if stream {
		var size uint16
		if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
			return nil, err
		}
		b := make([]byte, size)
		_, err := io.ReadFull(conn, b)
		return b, err
	}
	if err := conn.SetReadDeadline(time.Now().Add(resendAfter)); err != nil {
		return nil, err
	}
	b := make([]byte, 4096)
	n, err := conn.Read(b)
	return b[:n], err
}
