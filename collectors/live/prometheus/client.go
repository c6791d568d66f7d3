package prometheus

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
)

// A client speaks the HTTP API that Prometheus, Thanos, Mimir and VictoriaMetrics
// share.
type client struct {
	base   *url.URL
	name   string // as it is told: "Prometheus at prometheus.example.com"
	header http.Header
	http   *http.Client
	slots  chan struct{}

	mu       sync.Mutex
	requests int
	bytes    int64
	families map[string]map[string]bool // that targets serve
}

const (
	// patience is how long a query may take. Rules of the mixins take less than a
	// second.
	patience = 20 * time.Second
	// maxReply bounds a reply: some 300,000 series.
	maxReply = 64 << 20
	// longURL is from when on a query is sent in the body. Proxies that tell who may
	// read by the method like GET better.
	longURL = 6000
)

func newClient(c Config) (*client, error) {
	u, err := url.Parse(c.URL)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, fmt.Errorf("%q is not a URL such as https://prometheus.example.com", c.URL)
	}
	header := http.Header{"User-Agent": {"ktriage/" + cmp.Or(c.Version, "dev")}}
	for _, h := range c.Headers {
		name, value, ok := strings.Cut(h, ":")
		if !ok || strings.TrimSpace(name) == "" {
			return nil, fmt.Errorf("the header %q is not of the form NAME: VALUE", h)
		}
		header.Add(strings.TrimSpace(name), strings.TrimSpace(value))
	}
	request := http.Request{Header: header}
	if u.User != nil {
		password, _ := u.User.Password()
		request.SetBasicAuth(u.User.Username(), password)
		u.User = nil
	}
	if c.UserFile != "" {
		text, err := os.ReadFile(c.UserFile)
		if err != nil {
			return nil, fmt.Errorf("read user and password: %w", err)
		}
		user, password, ok := strings.Cut(strings.TrimSpace(string(text)), ":")
		if !ok {
			return nil, fmt.Errorf("%s does not hold USER:PASSWORD", c.UserFile)
		}
		request.SetBasicAuth(user, password)
	}
	if c.TokenFile != "" {
		text, err := os.ReadFile(c.TokenFile)
		if err != nil {
			return nil, fmt.Errorf("read the token: %w", err)
		}
		header.Set("Authorization", "Bearer "+strings.TrimSpace(string(text)))
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	if c.CACert != "" {
		text, err := os.ReadFile(c.CACert)
		if err != nil {
			return nil, fmt.Errorf("read the CA: %w", err)
		}
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("%s contains no certificate", c.CACert)
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	}
	return &client{
		base: u, name: "Prometheus at " + u.Host, header: header, slots: make(chan struct{}, maxQueries), families: map[string]map[string]bool{},
		// Credentials go where they were meant to.
		http: &http.Client{Transport: transport, Timeout: patience, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }},
	}, nil
}

// A sample is one series' value at a moment.
type sample struct {
	Metric map[string]string `json:"metric"`
	Value  [2]any            `json:"value"` // seconds, and the value as text
	// Histogram takes the place of Value for a native histogram.
	Histogram json.RawMessage `json:"histogram"`
}

// value is the sample's number, as text.
func (x sample) value() string {
	v, _ := x.Value[1].(string)
	if _, err := strconv.ParseFloat(v, 64); err != nil {
		return "NaN"
	}
	return v
}

func (x sample) number() float64 {
	v, _ := strconv.ParseFloat(x.value(), 64) // value is a number or NaN
	return v
}

// time is that of Prometheus.
func (c *client) time(ctx context.Context) (time.Time, error) {
	var data struct {
		Result [2]any `json:"result"`
	}
	if gap := c.get(ctx, "/api/v1/query", url.Values{"query": {"time()"}}, &data); gap != nil {
		return time.Time{}, gap
	}
	text, _ := data.Result[1].(string)
	t, err := strconv.ParseFloat(text, 64)
	if err != nil || t <= 0 || t > math.MaxInt32*2 {
		return time.Time{}, collectors.Gapf(collectors.Malformed, "%s does not report its time", c.name)
	}
	return time.UnixMilli(int64(t * 1000)), nil
}

// query evaluates an expression at a moment.
func (c *client) query(ctx context.Context, text string, at time.Time) ([]sample, *collectors.Gap) {
	var data struct {
		Type   string   `json:"resultType"`
		Result []sample `json:"result"`
	}
	if gap := c.get(ctx, "/api/v1/query", instant(text, at), &data); gap != nil {
		return nil, gap
	}
	if data.Type != "vector" {
		return nil, collectors.Gapf(collectors.Malformed, "%s answered a %q, not a vector", c.name, data.Type)
	}
	return data.Result, nil
}

// served lists the families that a target serves, those that Prometheus was told to
// drop among them. Only Prometheus itself knows; of others it is empty.
func (c *client) served(ctx context.Context, t *target) map[string]bool {
	c.mu.Lock()
	known, ok := c.families[t.String()]
	c.mu.Unlock()
	if ok {
		return known
	}
	var data []struct {
		Metric string `json:"metric"`
	}
	known = map[string]bool{}
	match := fmt.Sprintf("{job=%q,instance=%q}", t.labels["job"], t.labels["instance"])
	if gap := c.get(ctx, "/api/v1/targets/metadata", url.Values{"match_target": {match}}, &data); gap == nil {
		for _, m := range data {
			known[m.Metric] = true
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.families[t.String()] = known
	return known
}

// get asks the API and reads its data into v.
func (c *client) get(ctx context.Context, path string, q url.Values, v any) *collectors.Gap {
	select {
	case c.slots <- struct{}{}:
		defer func() { <-c.slots }()
	case <-ctx.Done():
		return collectors.AsGap(ctx.Err(), collectors.Canceled)
	}
	u := *c.base
	u.Path = strings.TrimSuffix(u.Path, "/") + path
	method, body := http.MethodGet, ""
	if text := q.Encode(); len(text) < longURL {
		u.RawQuery = text
	} else {
		method, body = http.MethodPost, text
	}
	r, err := http.NewRequestWithContext(ctx, method, u.String(), strings.NewReader(body))
	if err != nil {
		return collectors.Gapf(collectors.Bug, "%s: %v", c.name, err)
	}
	r.Header = c.header.Clone()
	if method == http.MethodPost {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	resp, err := c.http.Do(r)
	if err != nil {
		return c.failed(ctx, err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxReply+1))
	c.mu.Lock()
	c.requests++
	c.bytes += int64(len(text))
	c.mu.Unlock()
	switch {
	case err != nil:
		return c.failed(ctx, err)
	case len(text) > maxReply:
		return collectors.Gapf(collectors.Malformed, "%s: the reply is over %d MiB", c.name, maxReply>>20)
	}
	return c.read(resp.StatusCode, text, v)
}

// failed says why there is no answer.
func (c *client) failed(ctx context.Context, err error) *collectors.Gap {
	var timeout interface{ Timeout() bool }
	var unknown x509.UnknownAuthorityError
	switch {
	case ctx.Err() != nil:
		return collectors.AsGap(ctx.Err(), collectors.Canceled)
	case errors.As(err, &unknown):
		return collectors.Gapf(collectors.Unreachable, "%s presents a certificate signed by an unknown authority", c.name).With("name the authority: --prometheus-cacert FILE")
	case errors.As(err, &timeout) && timeout.Timeout():
		return collectors.Gapf(collectors.Timeout, "%s did not answer within %s", c.name, patience)
	}
	var of *url.Error
	if errors.As(err, &of) {
		err = of.Err // its URL is a screen long
	}
	return collectors.Gapf(collectors.Unreachable, "%s does not answer: %v", c.name, err)
}

// read takes a reply apart.
func (c *client) read(status int, text []byte, v any) *collectors.Gap {
	var reply struct {
		Status   string          `json:"status"`
		Data     json.RawMessage `json:"data"`
		Error    string          `json:"error"`
		Warnings []string        `json:"warnings"`
	}
	err := json.Unmarshal(text, &reply)
	switch {
	case status == http.StatusUnauthorized:
		return collectors.Gapf(collectors.Unauthorized, "%s does not accept the credentials", c.name).With("use other credentials: --prometheus-token-file FILE or --prometheus-user-file FILE")
	case status == http.StatusForbidden:
		return collectors.Gapf(collectors.Forbidden, "%s does not let these credentials read", c.name)
	case status >= 300 && status < 400:
		return collectors.Gapf(collectors.Unauthorized, "%s redirects, possibly to a login page", c.name).With("give a token with --prometheus-token-file FILE")
	case status == http.StatusNotFound && err != nil:
		return collectors.Gapf(collectors.Absent, "%s has no /api/v1 below %s", c.name, cmp.Or(c.base.Path, "/")).With("give the URL with its prefix: Mimir has /prometheus, VictoriaMetrics' cluster /select/0/prometheus")
	case err != nil && status >= 500:
		return collectors.Gapf(collectors.ServerError, "%s answered %d", c.name, status)
	case err != nil:
		return collectors.Gapf(collectors.Malformed, "%s returned invalid JSON with status %d", c.name, status)
	case reply.Status != "success":
		return collectors.Gapf(collectors.ServerError, "%s: %s", c.name, cmp.Or(redact.Quote(reply.Error), "status "+strconv.Itoa(status)))
	}
	if err := json.Unmarshal(reply.Data, v); err != nil {
		return collectors.Gapf(collectors.Malformed, "%s: unexpected API response: %v", c.name, err)
	}
	return nil
}

// maxQueries is how many queries run at a time.
const maxQueries = 4
