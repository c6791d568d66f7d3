// Package functions declares the facts that show a function of the control plane at work: what the cluster did lately,
// and a few reads that exercise what it does not do by itself. Nothing here writes.
//
// The requests and their bounds are:
//
//   - one byte of a kube-system pod's log: five Ready nodes, and two of them for each further API server; permission: get
//     pods/log in kube-system.
//   - the last 30 log lines of kube-proxy, and of one DNS pod if none is ready: the same nodes; permission: the same.
//   - DNS queries over UDP to the DNS Service, and a TLS handshake with the Service kubernetes: only on a node or in a
//     pod; permission: none.
//   - DNS queries over TCP through a port-forward: two DNS pods, unless the Service has answered; permission:
//     pods/portforward in kube-system.
//   - access reviews for the scheduler, the controllers and the add-ons: 18; permission: create subjectaccessreviews.
package functions

import (
	"encoding/json"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

var whole = collectors.Single(cluster.Self)

// A Vantage is where ktriage runs. Only from inside the cluster do Service addresses lead anywhere.
type Vantage struct {
	Pod  bool   `json:"pod,omitempty"`
	Node string `json:"node,omitempty"`
}

// From is the vantage of this run.
var From = &collectors.Fact[Vantage]{
	ID:      "functions.vantage",
	Doc:     "whether ktriage runs in a pod or on a node of the cluster",
	Targets: whole,
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "config:/vantage"}}
	},
	Read: func(rs []collectors.Answered) (v Vantage, err error) {
		err = json.Unmarshal(rs[0].Body, &v)
		return v, err
	},
}

// atAddr is the Ask of a fact whose targets hold the whole URL.
func atAddr(verb collectors.Verb) func(*collectors.Snapshot, collectors.Target) []collectors.Request {
	return func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: verb, URL: t.Addr}}
	}
}
