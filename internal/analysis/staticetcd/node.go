package staticetcd

import (
	"encoding/json"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// A Node is the observed state of a member's node.
type Node struct {
	Member
	Stopped   bool     // the manifest is not in ManifestDir
	Stamp     string   // of the replacement that wrote the manifest, if any
	Running   bool     // a process holds the database or the peer port
	HasState  bool     // one of StateDirs exists
	FreeBytes int64    // on the data disk
	Obstacles []string // why etcd would not start even with good data

	Unfinished unfinished.State
	// OtherPods names the static pods that run another etcd, as their manifests do.
	OtherPods []string
}

// NodeURL is the request of LocalNode. Only maintenance sessions answer it.
const NodeURL = "config:/etcd-static-pod"

// LocalNode is the node that ktriage runs on.
var LocalNode = &collectors.Fact[Node]{
	ID:      "etcd.static-pod",
	Doc:     "the manifest, process and data directory of this node's etcd member",
	Targets: collectors.Single(collectors.Target{Component: collectors.Etcd}),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: NodeURL}}
	},
	Read: func(rs []collectors.Answered) (n Node, err error) {
		err = json.Unmarshal(rs[0].Body, &n)
		return n, err
	},
}
