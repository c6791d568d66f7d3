package nodes

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/nodes"
)

func TestOnset(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	node := func(seconds int, labels ...string) nodes.Node {
		return nodes.Node{Since: start.Add(time.Duration(seconds) * time.Second), Labels: strings.Join(append(labels, "region=r"), " ")}
	}
	h := nodes.Health{All: 20, Labels: map[string]int{"region=r": 20, "zone=a": 10, "zone=b": 10, "rack=1": 3}}
	for _, tt := range []struct {
		name    string
		failing []nodes.Node
		since   time.Time
		labels  []string
	}{
		{"the smallest group comes first", []nodes.Node{node(0, "zone=b", "rack=1"), node(9, "zone=b", "rack=1")}, start, []string{"rack=1", "zone=b"}},
		{"an old failure elsewhere does not count", []nodes.Node{node(-9000, "zone=a"), node(0, "zone=b"), node(30, "zone=b")}, start, []string{"zone=b"}},
		{"a label of all nodes says nothing", []nodes.Node{node(0, "zone=a"), node(9, "zone=b")}, start, nil},
		{"nodes that failed one by one have no onset", []nodes.Node{node(0, "zone=b"), node(600, "zone=b")}, time.Time{}, nil},
	} {
		var f checks.Finding
		onset((*checks.Verdict)(&f), h, tt.failing)
		if since, labels := f.Observation.During.From, f.Values(condition.Label); !since.Equal(tt.since) || !slices.Equal(labels, tt.labels) {
			t.Errorf("%s: got %s and %q, want %s and %q", tt.name, since, labels, tt.since, tt.labels)
		}
	}
}
