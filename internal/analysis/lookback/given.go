package lookback

import (
	"encoding/json"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

// A Start is what a run was given to look back with.
type Start struct {
	Seconds  float64 `json:"seconds,omitempty"` // how far; 0 for the default
	Previous *State  `json:"previous,omitempty"`
}

// Given passes the Start through a source, so that a capture keeps it.
var Given = &collectors.Fact[Start]{
	ID:      "lookback.given",
	Doc:     "how far the run looks back, and the state of the previous run",
	Targets: collectors.Single(cluster.Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "config:/look-back"}}
	},
	Read: func(rs []collectors.Answered) (s Start, err error) {
		err = json.Unmarshal(rs[0].Body, &s)
		return s, err
	},
}
