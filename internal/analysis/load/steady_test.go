package load

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestSteadyResources(t *testing.T) {
	server := func(nodes float64) interval {
		return interval{resources: map[string]*Traffic{
			"nodes": {Objects: nodes, Updates: 1}, Leases: {Updates: 2}, "secrets": {Updates: 1}, "services": {Updates: 0.01},
			"configmaps": {Updates: 0.1}, "widgets.example.com": {Updates: 0.5}, "storms.example.com": {Updates: 30},
		}}
	}
	for _, tt := range []struct {
		name    string
		servers []interval
		want    []string
	}{
		{"one server", []interval{server(3)}, []string{"widgets.example.com"}},
		{"the rates of servers add up", []interval{server(3), {}, server(3)}, []string{"widgets.example.com", "configmaps"}},
		{"a large cluster", []interval{server(500)}, nil},
	} {
		if got := steadyResources(tt.servers); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestOnlyATrickleIsClearedInsideTheWindow(t *testing.T) {
	spread := sample.Changes{Seconds: 5, Events: 6, Objects: []sample.Object{{Updates: 2}, {Updates: 2}, {Updates: 2}}}
	hot := sample.Changes{Seconds: 5, Events: 6, Objects: []sample.Object{{Updates: 6}}}
	for _, tt := range []struct {
		name, watched string
		changes       sample.Changes
		suspicion     Suspicion
		want          bool
	}{
		{"three objects share the updates", "configmaps", spread, Suspicion{Writes: true, Edits: true}, true},
		{"one object gets them all", "configmaps", hot, Suspicion{Writes: true}, false},
		{"the updates change nothing", "configmaps", sample.Changes{Seconds: 5}, Suspicion{Writes: true}, false},
		{"the resource is listed often too", "configmaps", spread, Suspicion{Writes: true, Lists: true}, false},
		{"another resource was watched", "services", spread, Suspicion{Writes: true}, false},
	} {
		s := Survey{Resources: []*Resource{{Name: "configmaps", Suspicion: tt.suspicion, Before: Traffic{Updates: 1.2}}}}
		if _, got := s.adopt(Watched{Resources: map[string]WatchedResource{tt.watched: {Changes: tt.changes}}}); got != tt.want {
			t.Errorf("%s: got %t, want %t", tt.name, got, tt.want)
		}
	}
}
