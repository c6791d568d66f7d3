package function

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// A Status is how well one function works.
type Status struct {
	Name Function `json:"name"`
	// State is "works", "impaired", "fails" or "unknown". A function that fails on only some nodes is impaired.
	State State `json:"state"`
	// Summary is that of the deciding finding. For an unknown function it says what could not be exercised.
	Summary string `json:"summary"`
	// LastSuccess is the latest success that was seen, in any state.
	LastSuccess time.Time `json:"lastSuccess,omitzero"`
	// Nodes has the state on each node with evidence of its own, the worst first, if it is bad on any.
	Nodes []NodeStatus `json:"nodes,omitempty"`
	// SeparateEtcds is set if all the trouble that was seen is in etcds of --etcd-servers-overrides. It names each by a resource that it stores.
	SeparateEtcds []string `json:"separateEtcds,omitempty"`
	// Evidence lists up to ten findings, the deciding one first.
	Evidence []Sign `json:"evidence,omitempty"`
}

// A NodeStatus is how well a function works on one node, or through the instance on it.
type NodeStatus struct {
	Node    string `json:"node"`
	State   State  `json:"state"`
	Summary string `json:"summary"`
}

// A Sign is a finding that shows the state of a function.
type Sign struct {
	Check   checks.ID         `json:"check"`
	Target  collectors.Target `json:"target"`
	State   State             `json:"state"`
	Summary string            `json:"summary"`
}
