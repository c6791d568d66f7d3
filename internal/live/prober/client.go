package prober

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/kubeapi"
)

// A client makes JSON requests to the API server.
type client struct {
	*kubeapi.Client
	ahead atomic.Int64 // the server's clock against ours, as a Duration
}

func newClient(conf *rest.Config, requests *atomic.Int64) (*client, error) {
	conf = rest.CopyConfig(conf)
	if conf.Timeout < kubeapi.WriteTimeout {
		conf.Timeout = 0 // a short --request-timeout would be reported as a fault of the cluster
	}
	api, err := kubeapi.New(conf)
	if err != nil {
		return nil, err
	}
	c := &client{Client: api}
	api.Observe = func(resp *http.Response) {
		requests.Add(1)
		if resp == nil {
			return
		}
		if date, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
			c.ahead.Store(int64(time.Until(date)))
		}
	}
	return c, nil
}

func hasCode(err error, code int) bool { return kubeapi.StatusCode(err) == code }

// transient reports whether a request failed for a reason in the cluster that may pass.
func transient(err error) bool {
	if s, ok := errors.AsType[*kubeapi.StatusError](err); ok {
		return (s.Code >= 500 || s.Code == http.StatusTooManyRequests) && !canary.Refuses(s.Message)
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Op != "proxyconnect" && op.Op != "remote error" // the latter rejects our certificate
	}
	timeout, ok := errors.AsType[net.Error](err)
	return ok && timeout.Timeout() || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// do makes one request, and masks the messages of the objects that it gets. In and out may be nil.
func (c *client) do(ctx context.Context, method, path string, in, out any) error {
	var body []byte
	if err := c.Do(ctx, kubeapi.Request{Method: method, Path: path, In: in, Out: &body}); err != nil || out == nil {
		return err
	}
	if raw, isRaw := out.(*[]byte); isRaw {
		*raw = body
		return nil
	}
	return json.Unmarshal(redact.MessagesOfJSON(body), out)
}

// now is the time by the API server's clock, which dates the objects.
func (c *client) now() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }

func list[T any](ctx context.Context, c *client, path string) ([]T, error) {
	var l struct{ Items []T }
	err := c.do(ctx, http.MethodGet, path, nil, &l)
	return l.Items, err
}
