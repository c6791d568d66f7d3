package machine

import (
	"io"
	"net"
	"net/netip"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestSocketsCountTheSegmentsOfAConnection(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	const writes = 7
	for range writes {
		if _, err := client.Write([]byte{1}); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadFull(server, make([]byte, 1)); err != nil {
			t.Fatal(err)
		}
	}
	var got []host.Socket
	err = eachConnection(func(c tcpConnection) {
		if c.remote.String() == l.Addr().String() {
			got = append(got, c.Socket)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(got) != 1 || got[0].Peer != "127.0.0.1" || got[0].Sent < writes || got[0].Sent > 2*writes || got[0].Cookie == 0 {
		t.Errorf("got %+v, want one connection to 127.0.0.1 with %d segments", got, writes)
	}
}

func TestOnlyConnectionsBetweenNodesAreCounted(t *testing.T) {
	for ends, want := range map[[2]string]bool{
		{"10.0.0.1:40000", "10.0.0.2:2380"}:   true,
		{"10.0.0.1:2380", "10.0.0.2:40000"}:   true,
		{"10.0.0.1:40000", "10.0.0.1:6443"}:   false,
		{"127.0.0.1:40000", "127.0.0.1:2379"}: false,
		{"10.0.0.1:22", "10.0.0.2:40000"}:     false,
	} {
		if got := betweenNodes(netip.MustParseAddrPort(ends[0]), netip.MustParseAddrPort(ends[1])); got != want {
			t.Errorf("%v: got %t", ends, got)
		}
	}
}
