package host

import (
	"maps"
	"testing"
)

func TestFlowsCountOnlyTheWindow(t *testing.T) {
	s := Span{
		First: &Load{Sockets: []Socket{{1, "10.0.0.2", 1000, 50, 0}, {2, "10.0.0.2", 10, 0, 0}, {3, "10.0.0.3", 500, 9, 0}}},
		// Socket 4 is new, and a retransmission of socket 3 has turned out to be spurious.
		Last: Load{Sockets: []Socket{{1, "10.0.0.2", 1100, 60, 0}, {2, "10.0.0.2", 30, 2, 0}, {3, "10.0.0.3", 600, 8, 0}, {4, "10.0.0.3", 70, 7, 0}}},
	}
	if got, want := s.Flows(), (map[string]Flow{"10.0.0.2": {120, 12}, "10.0.0.3": {100, 0}}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestRoundTrips(t *testing.T) {
	s := Span{
		First: &Load{Sockets: []Socket{{1, "busy", 0, 0, 0.2}, {2, "busy", 0, 0, 0.001}, {3, "idle", 5, 0, 0.001}}},
		// Socket 1 has missed a burst in its second sample, socket 2 is idle, and sockets 4 and 5 are new.
		Last: Load{Sockets: []Socket{{1, "busy", 90, 0, 0.01}, {2, "busy", 1, 0, 0.001}, {3, "idle", 5, 0, 0.001}, {4, "busy", 3, 0, 0.01}, {5, "new", 3, 0, 0.05}}},
	}
	if got, want := s.RoundTrips(), map[string]float64{"busy": 0.2, "new": 0.05}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestQuietConnectionsShowASlowLinkButNotADelayedACK(t *testing.T) {
	s := Span{
		First: &Load{Sockets: []Socket{{1, "distant", 120, 0, 0.3}, {2, "near", 120, 0, 0.04}, {3, "busy", 9, 0, 0.3}, {4, "busy", 9, 0, 0.002}, {7, "healed", 9, 0, 0.3}}},
		Last: Load{Sockets: []Socket{
			{1, "distant", 123, 0, 0.3}, {5, "distant", 14, 0, 0.005},
			{2, "near", 123, 0, 0.04}, {6, "near", 14, 0, 0.005},
			{3, "busy", 11, 0, 0.3}, {4, "busy", 90, 0, 0.002},
			{7, "healed", 12, 0, 0.2},
		}},
	}
	if got, want := s.RoundTrips(), map[string]float64{"distant": 0.3, "near": 0.005, "busy": 0.002}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
