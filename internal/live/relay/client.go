package relay

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
)

// maxResponse bounds the response to a call. The largest is the metrics of an etcd member, which are under 1 MiB.
const maxResponse = 64 << 20

// A Client is the near end of a relay. It never repeats a request.
type Client struct{ conn *http.ClientConn }

// Connect starts a client on the output and the input of a [Server].
func Connect(ctx context.Context, output io.Reader, input io.WriteCloser) (*Client, error) {
	transport := http.Transport{Protocols: unencryptedHTTP2(), DialContext: func(context.Context, string, string) (net.Conn, error) {
		return connectionOver(output, input, func() { input.Close() }), nil
	}}
	conn, err := transport.NewClientConn(ctx, "http", "relay:80")
	return &Client{conn}, err
}

// Close ends all connections, and the server's input.
func (c *Client) Close() { c.conn.Close() }

// Call sends a request to [Server.Call], and decodes the response.
func (c *Client) Call(ctx context.Context, request, response any) error {
	encoded, err := json.Marshal(request)
	if err != nil {
		return err
	}
	body, err := c.post(ctx, callPath, http.Header{}, bytes.NewReader(encoded))
	if err != nil {
		return err
	}
	defer body.Close()
	return json.NewDecoder(io.LimitReader(body, maxResponse)).Decode(response)
}

// Dial returns the connection that [Server.Dial] makes. The context limits only the time to connect.
func (c *Client) Dial(ctx context.Context, target any) (net.Conn, error) {
	encoded, err := json.Marshal(target)
	if err != nil {
		return nil, err
	}
	lifetime, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, cancel)()
	sent, send := io.Pipe()
	hangUp := func() {
		send.Close()
		cancel()
	}
	received, err := c.post(lifetime, dialPath, http.Header{targetHeader: {base64.StdEncoding.EncodeToString(encoded)}}, sent)
	if err != nil {
		hangUp()
		return nil, err
	}
	return connectionOver(received, send, hangUp), nil
}

func (c *Client) post(ctx context.Context, path string, header http.Header, body io.Reader) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://relay"+path, body)
	if err != nil {
		return nil, err
	}
	request.Header = header
	response, err := c.conn.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	reason, _ := io.ReadAll(io.LimitReader(response.Body, 4<<10)) // a part of it is still a reason
	return nil, errors.New(strings.TrimSpace(string(reason)))
}
