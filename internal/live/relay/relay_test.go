package relay

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
)

// start serves calls in upper case. Its targets are "echo", "endless" and "short".
func start(t *testing.T) (client *Client, cut func(), served <-chan struct{}) {
	server := Server[string, string, string]{
		Call: func(_ context.Context, text string) string { return strings.ToUpper(text) },
		Dial: func(_ context.Context, target string) (net.Conn, error) {
			conn, peer := net.Pipe()
			switch target {
			case "echo":
				go io.Copy(peer, peer)
			case "endless":
				go func() {
					for err := error(nil); err == nil; {
						_, err = peer.Write(make([]byte, 1<<16))
					}
				}()
			case "short":
				go func() {
					peer.Write(bytes.Repeat([]byte("x"), 9<<20))
					peer.Close()
				}()
			default:
				return nil, errors.New("no route to " + target)
			}
			return conn, nil
		},
	}
	input, toInput := io.Pipe()
	output, toOutput := io.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		server.Serve(input, toOutput)
	}()
	client, err := Connect(t.Context(), output, toInput)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client, func() { toOutput.Close() }, done
}

func dial(t *testing.T, client *Client, target string) net.Conn {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel() // the connection must outlive it
	conn, err := client.Dial(ctx, target)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func TestAConnectionThatIsNotReadHoldsUpNothing(t *testing.T) {
	client, _, _ := start(t)
	dial(t, client, "endless")
	if got, err := io.Copy(io.Discard, dial(t, client, "short")); got != 9<<20 || err != nil {
		t.Errorf("got %d bytes and %v, want 9 MiB", got, err)
	}
	echo, got := dial(t, client, "echo"), make([]byte, 4)
	go echo.Write([]byte("ping"))
	if _, err := io.ReadFull(echo, got); err != nil || string(got) != "ping" {
		t.Errorf("got %q and %v", got, err)
	}
	var response string
	if err := client.Call(t.Context(), "hello", &response); err != nil || response != "HELLO" {
		t.Errorf("got %q and %v", response, err)
	}
}

func TestAFailedDialHasTheServersReason(t *testing.T) {
	client, _, _ := start(t)
	if _, err := client.Dial(t.Context(), "cp-9"); err == nil || err.Error() != "no route to cp-9" {
		t.Errorf("got %v", err)
	}
}

func TestALostStreamEndsConnectionsCallsAndTheServer(t *testing.T) {
	client, cut, served := start(t)
	echo := dial(t, client, "echo")
	cut()
	if _, err := echo.Read(make([]byte, 1)); err == nil {
		t.Error("the connection is still readable")
	}
	if err := client.Call(t.Context(), "hello", new(string)); err == nil {
		t.Error("a call has succeeded")
	}
	<-served
}
