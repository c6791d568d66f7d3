package prober

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/model/canary"
)

const (
	readTimeout  = 10 * time.Second
	writeTimeout = 35 * time.Second // a webhook may take 30 s, and its error says more than our timeout
	maxBody      = 64 << 20
)

// A client makes JSON requests to the API server.
type client struct {
	http     *http.Client
	base     *url.URL
	requests *atomic.Int64
	fresh    bool         // each request has a connection of its own
	ahead    atomic.Int64 // the server's clock against ours, as a Duration
}

func newClient(conf *rest.Config, requests *atomic.Int64) (*client, error) {
	conf = rest.CopyConfig(conf)
	conf.Timeout = 0 // --request-timeout is for reads that a report can do without
	h, err := rest.HTTPClientFor(conf)
	if err != nil {
		return nil, err
	}
	base, _, err := rest.DefaultServerUrlFor(conf)
	return &client{http: h, base: base, requests: requests}, err
}

// A statusError is an answer other than a success.
type statusError struct {
	code    int
	message string
	audited bool // it has an audit ID, so it is from an API server and not from a proxy
}

func (e *statusError) Error() string { return fmt.Sprintf("HTTP %d: %s", e.code, e.message) }

func hasCode(err error, code int) bool {
	s, ok := errors.AsType[*statusError](err)
	return ok && s.code == code
}

// transient reports whether a request failed for a reason in the cluster that may pass.
func transient(err error) bool {
	if s, ok := errors.AsType[*statusError](err); ok {
		return (s.code >= 500 || s.code == http.StatusTooManyRequests) && !canary.Refuses(s.message)
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Op != "proxyconnect" && op.Op != "remote error" // the latter rejects our certificate
	}
	timeout, ok := errors.AsType[net.Error](err)
	return ok && timeout.Timeout() || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// do makes one request. In and out may be nil.
func (c *client) do(ctx context.Context, method, path string, in, out any) error {
	timeout, media := writeTimeout, "application/json"
	switch method {
	case http.MethodGet:
		timeout = readTimeout
	case http.MethodPatch:
		media = "application/merge-patch+json"
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var body bytes.Buffer
	if in != nil {
		if err := json.NewEncoder(&body).Encode(in); err != nil {
			return err
		}
	}
	u := *c.base
	path, u.RawQuery, _ = strings.Cut(path, "?")
	u.Path, u.User = strings.TrimSuffix(u.Path, "/")+path, nil
	req, err := http.NewRequestWithContext(ctx, method, u.String(), &body)
	if err != nil {
		return err
	}
	req.Header.Set("Accept", "application/json")
	req.Header.Set("Content-Type", media)
	req.Close = c.fresh
	c.requests.Add(1)
	resp, err := c.http.Do(req)
	if err != nil {
		return errors.Unwrap(err) // a url.Error, which repeats the request
	}
	defer resp.Body.Close()
	if date, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
		c.ahead.Store(int64(time.Until(date)))
	}
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxBody))
	switch {
	case err != nil:
		return err
	case resp.StatusCode >= 300:
		var st metav1.Status
		if json.Unmarshal(b, &st) != nil || st.Message == "" {
			st.Message = http.StatusText(resp.StatusCode)
		}
		return &statusError{resp.StatusCode, st.Message, resp.Header.Get("Audit-Id") != ""}
	case out == nil:
		return nil
	}
	return json.Unmarshal(b, out)
}

// now is the time by the API server's clock, which dates the objects.
func (c *client) now() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }

func list[T any](ctx context.Context, c *client, path string) ([]T, error) {
	var l struct{ Items []T }
	err := c.do(ctx, http.MethodGet, path, nil, &l)
	return l.Items, err
}
