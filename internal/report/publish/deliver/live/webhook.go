// Package live sends what package deliver makes. Only reports are sent; what is
// written to a cluster goes by remediate/live.
package live

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/cenkalti/backoff/v7"
)

// A Webhook is where a payload is sent.
type Webhook struct {
	URL           *url.URL
	Authorization string // the header, or empty
	Agent         string

	transport http.RoundTripper // nil except in tests
}

const (
	// tries is how often a payload is sent at most.
	tries = 3
	// each is how long one try may take. A receiver that is slower may have posted the message all the same.
	each = 20 * time.Second
	// longest bounds what a server may ask to wait for.
	longest = 30 * time.Second
)

// Place is the webhook as it may be shown: its host. The path and the query of a
// webhook are its password, more often than not.
func (h Webhook) Place() string { return h.URL.Host }

// Send sends a document as JSON. A try that fails on the way, or that the server
// answers with 429 or 5xx, is repeated, at most twice; each has the key as its
// Idempotency-Key.
func (h Webhook) Send(ctx context.Context, key string, doc any) error {
	body, err := json.Marshal(doc)
	if err != nil {
		return err
	}
	client := &http.Client{
		Transport: h.transport,
		Timeout:   each,
		// A redirect would take the payload to where nobody has said.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	var made int
	var last error
	_, err = backoff.Retry(ctx, func() (struct{}, error) {
		made++
		last = h.try(ctx, client, body, key)
		return struct{}{}, last
	}, backoff.WithMaxTries(tries), backoff.WithMaxElapsedTime(0),
		backoff.WithBackOff(&backoff.ExponentialBackOff{InitialInterval: time.Second, Multiplier: 3, MaxInterval: longest}))
	if err != nil {
		return fmt.Errorf("webhook at %s: %w, %d of %d tries made", h.Place(), last, made, tries)
	}
	return nil
}

func (h Webhook) try(ctx context.Context, client *http.Client, body []byte, key string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, h.URL.String(), bytes.NewReader(body))
	if err != nil {
		return backoff.Permanent(errors.New("the URL makes no request"))
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", h.Agent)
	req.Header.Set("Idempotency-Key", key)
	if h.Authorization != "" {
		req.Header.Set("Authorization", h.Authorization)
	}
	resp, err := client.Do(req)
	if err != nil {
		var whole *url.Error // its text has the URL
		if errors.As(err, &whole) {
			err = whole.Err
		}
		return h.hide(err)
	}
	defer resp.Body.Close()
	_, _ = io.Copy(io.Discard, io.LimitReader(resp.Body, 64<<10))
	refusal := fmt.Errorf("it answered %d", resp.StatusCode)
	switch {
	case resp.StatusCode < 300:
		return nil
	case resp.StatusCode < 400:
		return backoff.Permanent(fmt.Errorf("%w, a redirect, which is not followed", refusal))
	case resp.StatusCode < 500 && resp.StatusCode != http.StatusTooManyRequests:
		return backoff.Permanent(refusal)
	}
	if seconds, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil && seconds > 0 {
		return backoff.RetryAfter(time.Duration(min(seconds, int(longest.Seconds())))*time.Second, refusal)
	}
	return refusal
}

// hide takes out of an error what of the URL it repeats.
func (h Webhook) hide(err error) error {
	s := err.Error()
	for _, secret := range []string{h.URL.String(), h.URL.RequestURI(), h.URL.RawQuery, h.URL.User.String()} {
		if len(secret) > 1 {
			s = strings.ReplaceAll(s, secret, "***")
		}
	}
	return errors.New(s)
}
