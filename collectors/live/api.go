package live

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
)

// acceptFor is what kind of body is asked for.
func acceptFor(r collectors.Request) string {
	switch r.Verb {
	case collectors.List:
		_, path, _ := strings.Cut(r.URL, ":")
		if k, ok := objects.ForPath(path); ok {
			return k.Accept()
		}
		return objects.JSON
	case collectors.Scrape:
		return "text/plain;version=0.0.4"
	}
	return "application/json, text/plain;q=0.9, */*;q=0.8"
}

// askKube answers kube:/path.
func (s *Source) askKube(ctx context.Context, a attempt, u *url.URL) (*collectors.Reply, *collectors.Gap) {
	k, gap := s.kube()
	if gap != nil {
		return nil, gap.Prefix(a.way + ": ")
	}
	target := *k.base
	a = k.routed(a)
	target.Path = a.prefix + u.Path
	target.RawPath = ""
	if u.RawPath != "" {
		target.RawPath = strings.TrimSuffix(k.base.EscapedPath(), "/") + u.RawPath
	}
	target.RawQuery = u.RawQuery
	a.proxy = k.proxyAddr(&target)
	rt, err := s.connection(k, u.Host)
	if err != nil {
		return nil, collectors.Gapf(collectors.NotAsked, "%s: %v", a.way, err)
	}
	var reply *collectors.Reply
	redial(ctx, func() collectors.Kind {
		r, g := s.askAPI(ctx, a, fmt.Sprintf("%s at %s", a.way, k.addr), k.breakerKey(), rt, &target)
		if g == nil || gap == nil || g.HTTPStatus != 0 { // the first failure is the best described
			reply, gap = r, g
		}
		if g == nil || g.Hop != "" {
			return ""
		}
		return g.Kind
	})
	return reply, gap
}

// askAPI asks an API server, page by page if it is a list.
func (s *Source) askAPI(ctx context.Context, a attempt, who, addr string, rt http.RoundTripper, target *url.URL) (*collectors.Reply, *collectors.Gap) {
	page := a.Page
	resumed := false
	for throttled := 0; ; {
		u := *target
		if a.Verb == collectors.List {
			q := u.Query()
			q.Set("limit", strconv.Itoa(collectors.PageLimit))
			if page != "" {
				q.Set("limit", strconv.Itoa(collectors.LaterLimit))
				q.Set("continue", page)
			}
			u.RawQuery = q.Encode()
		}
		req, err := newRequest(u.String(), cmp.Or(a.accept, acceptFor(a.Request)))
		if err != nil {
			return nil, collectors.Gapf(collectors.Bug, "%s: %v", who, err)
		}
		got, gap := s.exchangeWithAPI(ctx, who, addr, rt, req, a)
		isThrottled := got != nil && got.StatusCode == http.StatusTooManyRequests && retryAfter(got.Header, got.at) <= a.within
		switch {
		case isThrottled && throttled < retries:
			throttled++
			got.drop()
			if err := pause(ctx, retryAfter(got.Header, got.at)); err != nil {
				return nil, stopped(ctx, stageWaiting).gap(who)
			}
			continue
		case gap != nil:
			return nil, gap
		case got.StatusCode == http.StatusGone && page != "" && !resumed:
			// The list changed too long ago. The server may let the rest be
			// read as it is now: better than nothing, and no list that
			// ktriage reads needs one moment for all of its objects.
			st, _ := readStatus(got)
			if st.Continue == "" {
				return nil, statusGap(who, got.StatusCode, st.Message)
			}
			page, resumed = st.Continue, true
			continue
		}
		return answerOfAPI(a, who, got, a.pathOf(req))
	}
}

// exchangeWithAPI is exchange with an API server. It turns two kinds of response into a gap:
// one that something else has sent, and a refusal whose Retry-After is too long to wait for. Their bodies are closed.
func (s *Source) exchangeWithAPI(ctx context.Context, who, addr string, rt http.RoundTripper, req *http.Request, a attempt) (*answer, *collectors.Gap) {
	got, gap := s.exchange(ctx, who, addr, rt, req, a)
	if gap != nil {
		return nil, gap
	}
	gap = foreignGap(who, req.URL, a, got)
	path, wait := a.pathOf(req), retryAfter(got.Header, got.at)
	isRefusal := got.StatusCode == http.StatusTooManyRequests || got.StatusCode == http.StatusServiceUnavailable
	switch {
	case !isRefusal:
		s.refusals.served(addr, path)
	case wait > a.within:
		if gap == nil {
			st, _ := readStatus(got)
			gap = statusGap(who, got.StatusCode, st.Message)
		}
		gap = refusedFor(gap, wait)
		s.refusals.add(addr, path, refusal{got.at.Add(wait), who, gap})
	}
	return got, gap
}

// pathOf returns the path of a request at the API server, without an access proxy's prefix.
func (a attempt) pathOf(req *http.Request) string { return strings.TrimPrefix(req.URL.Path, a.prefix) }

func answerOfAPI(a attempt, who string, got *answer, path string) (*collectors.Reply, *collectors.Gap) {
	reply, gap := judge(who, a.Verb, got)
	if gap != nil {
		switch gap.Reason {
		case collectors.Unauthorized:
			gap.Remedy = "the credentials of the kubeconfig were not accepted: have they expired?"
		case collectors.Forbidden:
			gap.Right, gap.Remedy = grant(a.Verb, path)
		case collectors.ServerError:
			if got.StatusCode == http.StatusTooManyRequests {
				gap.Detail += fmt.Sprintf(" (after %d tries)", retries+1)
			}
		}
		return nil, gap
	}
	reply.From = a.way
	if strings.HasSuffix(path, "/log") && strings.Contains(path, "/pods/kube-apiserver") {
		reply.Body = &podLog{ReadCloser: reply.Body}
	}
	return reply, nil
}

// pause waits, unless the run is stopped.
func pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
