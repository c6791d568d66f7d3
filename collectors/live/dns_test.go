package live

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/ktriage/ktriage/collectors"
)

// dnsResponse knows one name.
func dnsResponse(t *testing.T, request []byte) []byte {
	var m dnsmessage.Message
	if err := m.Unpack(request); err != nil {
		t.Error(err)
		return nil
	}
	m.Response, m.RCode = true, dnsmessage.RCodeNameError
	if q := m.Questions[0]; q.Name.String() == "kubernetes.default.svc.test." && q.Type == dnsmessage.TypeA {
		m.RCode = dnsmessage.RCodeSuccess
		m.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: &dnsmessage.AResource{A: [4]byte{10, 96, 0, 1}},
		}}
	}
	b, err := m.Pack()
	if err != nil {
		t.Error(err)
	}
	return b
}

const resolved = `{"code":0,"answers":["10.96.0.1"]}`

func TestDNSOverUDP(t *testing.T) {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	go func() {
		b := make([]byte, 512)
		for i := 0; ; i++ {
			n, from, err := conn.ReadFrom(b)
			switch {
			case err != nil:
				return
			case i == 0, strings.Contains(string(b[:n]), "silent"): // lost
			case strings.Contains(string(b[:n]), "garbage"):
				conn.WriteTo([]byte("?"), from)
			default:
				conn.WriteTo(dnsResponse(t, b[:n]), from)
			}
		}
	}()
	ask := func(name string, timeout time.Duration) (string, *collectors.Gap) {
		url := "dns://" + conn.LocalAddr().String() + "/" + name + "?type=A"
		_, body, gap := fetch(t, newSource(t, Config{RequestTimeout: timeout}), collectors.Request{Verb: collectors.Get, URL: url})
		return body, gap
	}
	for name, want := range map[string]string{"kubernetes.default.svc.test": resolved, "other.test": `{"code":3}`} {
		if got, gap := ask(name, time.Minute); got != want {
			t.Errorf("%s: got %s, %v, want %s", name, got, gap, want)
		}
	}
	if _, gap := ask("silent.test", 100*time.Millisecond); !gap.TargetFailed() || gap.Kind != collectors.ResponseTimeout {
		t.Errorf("no response: got %+v, want a response timeout", gap)
	}
	_, gap := ask("garbage.test", time.Minute)
	wantGap(t, gap, collectors.Unreachable, "not one to the DNS query")
}

func TestDNSByPortForward(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		c, err := l.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		if request, err := receive(c, true); err == nil {
			b := dnsResponse(t, request)
			c.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(b))), b...))
		}
	}()
	url := fmt.Sprintf("pod+dns://kube-system/coredns-a:%d/kubernetes.default.svc.test?type=A", l.Addr().(*net.TCPAddr).Port)
	if _, got, gap := fetch(t, forwardSource(t, &forwarder{}, Config{}, nil), collectors.Request{Verb: collectors.Get, URL: url}); got != resolved {
		t.Errorf("got %s, %v, want %s", got, gap, resolved)
	}
}

func TestKubeletsThatHangHoldNoSlot(t *testing.T) {
	ca := newAuthority(t, "cluster")
	arrived, done := make(chan struct{}), make(chan struct{})
	srv := newServer(t, ca.issue(t, "127.0.0.1").pair(t), func(_ http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/log") {
			arrived <- struct{}{}
			<-done
		}
	})
	s := newSource(t, Config{
		Kubeconfig: kubeconfigFor(srv.URL, ca, func(*clientcmdapi.Cluster, *clientcmdapi.AuthInfo) {}), RequestTimeout: time.Minute,
	})
	var wg sync.WaitGroup
	for range defaultMaxInFlight {
		wg.Go(func() {
			fetch(t, s, collectors.Request{Verb: collectors.Call, URL: "kube:/api/v1/namespaces/a/pods/b/log?limitBytes=1"})
		})
		<-arrived
	}
	if _, _, gap := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "kube:/version"}); gap != nil {
		t.Error(gap)
	}
	close(done)
	wg.Wait()
}
