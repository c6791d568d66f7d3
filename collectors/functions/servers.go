package functions

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/internal/hop"
)

// servers are the API servers that can be asked singly without a kubelet, or else the address in front of them.
func servers(s *collectors.Snapshot) (out []collectors.Target, _ error) {
	ways, _ := apiserver.Ways.One(s)
	for _, w := range ways {
		if !strings.HasPrefix(w.Target.Addr, "pod+") {
			out = append(out, w.Target)
		}
	}
	if len(out) == 0 {
		out = append(out, apiserver.Front)
	}
	return out, nil
}

// Reads is how long each API server took for a consistent list. No name matches it, so nothing is transferred or captured.
var Reads = &collectors.Fact[time.Duration]{
	ID:      "functions.reads",
	Doc:     "whether each API server serves a list, and how long that takes",
	Needs:   []collectors.Any{apiserver.Ways},
	Targets: servers,
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Call, URL: t.Addr + "/api/v1/namespaces?fieldSelector=metadata.name%3D-"}}
	},
	Read: func(rs []collectors.Answered) (time.Duration, error) { return rs[0].Elapsed, nil },
}

// A Reach is how a request to a kubelet ended. The zero value is a success.
type Reach struct {
	Failure string // the API server's error
	Status  int    // its HTTP status; 0 if no response came
}

// nodesPerServer is how many kubelets each further API server is tried with: two tell its fault from a node's.
const nodesPerServer = 2

// Kubelets reads one byte of a log on each sampled node. A target's Node is the kubelet's, and Of names the API server.
var Kubelets = &collectors.Fact[Reach]{
	ID:    "functions.kubelets",
	Doc:   "whether the API servers can read a log through the kubelets of a sample of nodes",
	Needs: []collectors.Any{Pods, apiserver.Ways},
	Targets: func(s *collectors.Snapshot) (out []collectors.Target, _ error) {
		a, gap := Pods.One(s)
		if gap != nil {
			return nil, gap
		}
		nodes := slices.DeleteFunc(slices.Clone(a.Nodes), func(n string) bool { return a.Running[n].Pod == "" })
		all, _ := servers(s)
		for _, server := range all[:min(len(all), sampledNodes)] {
			for _, n := range nodes {
				out = append(out, collectors.Target{
					Component: collectors.Nodes, Name: n, Node: n, Of: server.Name,
					Addr: server.Addr + a.Running[n].logPath("limitBytes=1&tailLines=1"),
				})
			}
			nodes = nodes[:min(len(nodes), nodesPerServer)]
		}
		return out, nil
	},
	Ask:     atAddr(collectors.Call), // which, unlike a Get, turns a 5xx into a gap with its message
	Partial: true,
	Read:    readReach,
}

// readReach tells the kubelet's errors from the API server's own. A kubelet that cannot open the log responds with 200 and an
// error text, and has been reached. Source: k8s.io/apiserver, pkg/registry/generic/rest/response_checker.go.
func readReach(rs []collectors.Answered) (Reach, error) {
	g := rs[0].Gap
	if g == nil {
		return Reach{}, nil
	}
	says := func(text string) bool { return strings.Contains(g.Message, text) }
	relayed := says("( pods/log ")
	switch code := g.HTTPStatus; {
	case g.Hop != "":
	case g.Kind == collectors.ResponseTimeout:
		return Reach{Failure: "the API server got no response in time"}, nil
	case relayed && code == 404: // the pod has just gone
		return Reach{}, nil
	case relayed, code >= 500 && (says("/containerLogs/") || says("no preferred addresses") || hop.Rejected(code, g.Message) == collectors.HopKubelet):
		return Reach{collectors.Quotation(g.Message), code}, nil
	}
	return Reach{}, g
}
