package load

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// A balancer sends each connection to one API server. Server 1 serves 50 pod lists per second.
type balancer struct {
	route     func(connection int) int
	endpoints int // that the kubernetes Service lists; none is reachable directly

	mu     sync.Mutex
	opened int
	polled []int
}

func (b *balancer) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	u, _ := url.Parse(r.URL)
	if u.Scheme != "kube" {
		return nil, collectors.Gapf(collectors.NoPath, "no route")
	}
	connection, _ := strconv.Atoi(u.Host)
	server := b.route(connection)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.opened = max(b.opened, connection)
	seconds := map[collectors.Sample]int{collectors.First: 0, collectors.Last: 10, collectors.Once: 20}[r.Sample]
	reply := &collectors.Reply{At: time.Unix(int64(5000+seconds), 0), Status: 200, From: r.URL, Media: "application/json"}
	var body string
	switch {
	case u.Path == "/metrics":
		lists := 0
		if server == 1 {
			lists = 50 * seconds
		}
		reply.Media = "text/plain"
		body = fmt.Sprintf(`process_start_time_seconds %d
apiserver_request_total{verb="LIST",resource="pods",code="200"} %d
apiserver_response_sizes_sum{verb="LIST",resource="pods"} %[2]d000000
`, 1000+server, lists)
	case u.Path == "/readyz":
		body = "ok"
	case r.Verb == sample.PollRequests:
		b.polled, body = append(b.polled, server), "{}"
	case strings.HasSuffix(u.Path, "/endpointslices") && b.endpoints > 0:
		all := []string{`"192.0.2.1"`, `"192.0.2.2"`, `"192.0.2.3"`}[:b.endpoints]
		body = `{"kind":"EndpointSliceList","apiVersion":"discovery.k8s.io/v1","items":[{"endpoints":[{"addresses":[` + strings.Join(all, ",") + `]}]}]}`
	default:
		return nil, collectors.Gapf(collectors.Forbidden, "forbidden")
	}
	reply.Body = io.NopCloser(strings.NewReader(body))
	return reply, nil
}

func TestServersBehindALoadBalancer(t *testing.T) {
	sticky := func(int) int { return 0 }
	for _, tt := range []struct {
		name      string
		endpoints int
		route     func(int) int
		opened    int
		lists     float64
		gap       string
	}{
		{"unlisted, round robin", 0, func(n int) int { return n % 2 }, 8, 50, "out of scope: 9 connections reached 2"},
		{"unlisted, found late", 0, func(n int) int { return n / 6 % 2 }, 12, 50, "out of scope: 13 connections reached 2"},
		{"unlisted, without end", 0, func(n int) int { return n }, 16, 50, "out of scope: 17 connections reached 17"},
		{"all advertise the balancer", 1, func(n int) int { return n % 2 }, 8, 50, "out of scope: 9 connections reached 2"},
		{"listed, and all found", 3, func(n int) int { return n % 3 }, 3, 50, ""},
		{"listed, but the balancer is sticky", 2, sticky, 16, 0, "unreachable: only 1 of 2 API servers"},
		{"a single server", 1, sticky, 7, 0, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b := &balancer{route: tt.route, endpoints: tt.endpoints}
			snap := collectors.Collect(t.Context(), b, time.Unix(5000, 0), 10*time.Second, collectors.Options{},
				append(BalancerFacts(), Attribution)...).Snapshot
			s := Investigate(t.Context(), snap, Options{Source: b, Everything: true})
			if pods := s.Resource("pods"); pods.Before.Lists != tt.lists || pods.During.Lists != tt.lists {
				t.Errorf("got %v and %v lists per second, want %v", pods.Before.Lists, pods.During.Lists, tt.lists)
			}
			if b.opened != tt.opened {
				t.Errorf("opened %d further connections, want %d", b.opened, tt.opened)
			}
			if got, want := slices.Contains(b.polled, 1), tt.lists > 0; got != want {
				t.Errorf("APF of the busy server polled: got %t, want %t", got, want)
			}
			var gap Gap
			if i := slices.IndexFunc(s.Gaps, func(g Gap) bool { return strings.Contains(g.What, "other API servers") }); i >= 0 {
				gap = s.Gaps[i]
			}
			reason, detail, _ := strings.Cut(tt.gap, ": ")
			if (gap.Gap == nil) != (tt.gap == "") || gap.Gap != nil && (string(gap.Reason) != reason || !strings.Contains(gap.Detail, detail)) {
				t.Errorf("got gap %v, want %q", gap.Gap, tt.gap)
			}
			if got, want := len(s.Unread) > 0, reason == "unreachable"; got != want {
				t.Errorf("unread servers: %q", s.Unread)
			}
		})
	}
}
