package host

import (
	"maps"
	"testing"
)

func TestFlowsCountOnlyTheWindow(t *testing.T) {
	s := Span{
		First: &Load{Sockets: []Socket{{1, "10.0.0.2", 1000, 50}, {2, "10.0.0.2", 10, 0}, {3, "10.0.0.3", 500, 9}}},
		// Socket 4 is new, and a retransmission of socket 3 has turned out to be spurious.
		Last: Load{Sockets: []Socket{{1, "10.0.0.2", 1100, 60}, {2, "10.0.0.2", 30, 2}, {3, "10.0.0.3", 600, 8}, {4, "10.0.0.3", 70, 7}}},
	}
	if got, want := s.Flows(), (map[string]Flow{"10.0.0.2": {120, 12}, "10.0.0.3": {100, 0}}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
