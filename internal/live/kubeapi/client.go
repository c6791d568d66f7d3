// Package kubeapi sends JSON requests to an API server, through client-go's REST client.
package kubeapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors/redact"
)

// The time limits of a request with its retries, unless the configuration has one from --request-timeout.
const (
	ReadTimeout  = 10 * time.Second
	WriteTimeout = 35 * time.Second // a webhook may take 30 s, and its error says more than our timeout
)

const maxBody = 64 << 20

// A Client repeats a request only if the server asks for that with Retry-After.
// It repeats a write only after a 429, which says that nothing was done.
type Client struct {
	// Fresh closes the connection after each request.
	Fresh bool
	// Observe, if set, is called after each attempt. The response is nil if there was none.
	Observe func(*http.Response)

	base      *url.URL
	transport http.RoundTripper
	content   rest.ClientContentConfig
	timeout   time.Duration
}

// New returns the client of a configuration. It sends no request.
func New(conf *rest.Config) (*Client, error) {
	transport, err := rest.TransportFor(conf)
	if err != nil {
		return nil, err
	}
	base, _, err := rest.DefaultServerUrlFor(conf)
	if err != nil {
		return nil, err
	}
	base.User = nil // it would take the place of the kubeconfig's credentials
	codecs := serializer.NewCodecFactory(runtime.NewScheme()).WithoutConversion()
	content := rest.ClientContentConfig{
		ContentType: runtime.ContentTypeJSON,
		Negotiator:  runtime.NewClientNegotiator(codecs, metav1.SchemeGroupVersion),
	}
	return &Client{base: base, transport: transport, content: content, timeout: conf.Timeout}, nil
}

// A Request has its query in Path. The media types default to JSON, and to a merge patch for PATCH.
type Request struct {
	Method, Path        string
	ContentType, Accept string
	// In, unless nil, is sent as JSON.
	In any
	// Out, unless nil, receives the decoded answer. A *[]byte receives it as it came.
	Out any
}

// A StatusError is an answer other than a success.
type StatusError struct {
	Code    int
	Message string
	Audited bool // it has an audit ID, so it is from an API server and not from a proxy
}

func (e *StatusError) Error() string { return fmt.Sprintf("HTTP %d: %s", e.Code, e.Message) }

// StatusCode returns the code of a StatusError, or 0 for any other error.
func StatusCode(err error) int {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status.Code
	}
	return 0
}

// Do sends a request. After any error but a StatusError below 500, a write may have been done.
func (c *Client) Do(ctx context.Context, r Request) error {
	timeout := WriteTimeout
	if r.Method == http.MethodGet {
		timeout = ReadTimeout
	}
	// client-go would log to standard error.
	ctx, cancel := context.WithTimeout(logr.NewContext(ctx, logr.Discard()), cmp.Or(c.timeout, timeout))
	defer cancel()
	last := &attempt{client: c, stop: cancel}
	request, err := c.build(r, last)
	if err != nil {
		return err
	}
	body, err := request.Do(ctx).Raw()
	switch {
	case last.err != nil:
		return last.err
	case last.code >= http.StatusMultipleChoices:
		var status metav1.Status
		_ = json.Unmarshal(body, &status) // a proxy's error is no Status
		return &StatusError{last.code, cmp.Or(redact.Quote(status.Message), http.StatusText(last.code)), last.audited}
	case err != nil, r.Out == nil:
		return err
	}
	if raw, ok := r.Out.(*[]byte); ok {
		*raw = body
		return nil
	}
	return json.Unmarshal(body, r.Out)
}

func (c *Client) build(r Request, transport http.RoundTripper) (*rest.Request, error) {
	location, rawQuery, _ := strings.Cut(r.Path, "?")
	query, err := url.ParseQuery(rawQuery)
	if err != nil {
		return nil, err
	}
	// client-go cleans the path, so the name ".." would mean another object.
	if path.Clean(location) != strings.TrimSuffix(location, "/") {
		return nil, fmt.Errorf("%q is not a path of the API", location)
	}
	client, err := rest.NewRESTClient(c.base, "", c.content, nil, &http.Client{Transport: transport})
	if err != nil {
		return nil, err
	}
	request := client.Verb(r.Method).AbsPath(location).SetHeader("Accept", cmp.Or(r.Accept, runtime.ContentTypeJSON))
	for name, values := range query {
		for _, value := range values {
			request.Param(name, value)
		}
	}
	if r.In == nil {
		return request, nil
	}
	media := runtime.ContentTypeJSON
	if r.Method == http.MethodPatch {
		media = "application/merge-patch+json"
	}
	body, err := json.Marshal(r.In)
	return request.SetHeader("Content-Type", cmp.Or(r.ContentType, media)).Body(body), err
}

// An attempt is the transport of one request. It narrows client-go's retries, and keeps how the last one ended.
type attempt struct {
	client *Client
	stop   context.CancelFunc

	err     error
	code    int
	audited bool
}

func (a *attempt) RoundTrip(req *http.Request) (*http.Response, error) {
	req = req.Clone(req.Context())
	req.Close = a.client.Fresh
	resp, err := a.client.transport.RoundTrip(req)
	if a.client.Observe != nil {
		a.client.Observe(resp)
	}
	if a.err = err; err != nil {
		// A load balancer without API servers hangs up. client-go would repeat such a read for ten seconds.
		a.stop()
		return nil, err
	}
	a.code = resp.StatusCode
	a.audited = resp.Header.Get("Audit-Id") != ""
	if !mayRepeat(req, resp) {
		resp.Header.Del("Retry-After")
	}
	resp.Header.Del("Content-Type") // client-go drops the body of an error that is not declared as JSON
	resp.Body = http.MaxBytesReader(nil, resp.Body, maxBody)
	return resp, nil
}

// mayRepeat reports whether Retry-After is to be obeyed. client-go would also repeat a write after a 5xx, although
// the first may have been stored. And the wait must leave time for the request, or a clear refusal would end as a timeout.
func mayRepeat(req *http.Request, resp *http.Response) bool {
	if req.Method != http.MethodGet && resp.StatusCode != http.StatusTooManyRequests {
		return false
	}
	seconds, err := strconv.Atoi(resp.Header.Get("Retry-After"))
	deadline, _ := req.Context().Deadline()
	return err == nil && float64(seconds) < time.Until(deadline).Seconds()/2
}
