package prometheus

import (
	"context"
	"io"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// A clusterSince is a cluster whose namespace kube-system was created at that time.
type clusterSince string

func (c clusterSince) Fetch(context.Context, collectors.Request) (*collectors.Reply, error) {
	return &collectors.Reply{Body: io.NopCloser(strings.NewReader(`{"items":[{"metadata":{"creationTimestamp":"` + string(c) + `"}}]}`))}, nil
}

func TestThePrometheusOfAnotherClusterIsNotUsed(t *testing.T) {
	server := httptest.NewServer(&shelf{now: time.Unix(5000, 0), created: 2})
	defer server.Close()
	for created, isOwn := range map[clusterSince]bool{"1970-01-01T00:00:02Z": true, "2026-03-01T10:00:00Z": false} {
		if _, err := Open(t.Context(), Config{URL: server.URL}, created); (err == nil) != isOwn {
			t.Errorf("a cluster from %s: got %v", created, err)
		}
	}
}
