package report

import (
	"maps"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

// A FoundHost is a host that --ssh found by itself.
type FoundHost struct {
	Host   string          `json:"host"`
	Source host.HostSource `json:"source"` // last-healthy-run, serving-certificate, kubeconfig or etcd-members
}

// viewpoints lists the nodes that a run with several viewpoints saw from within.
func (r Run) viewpoints() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.Views)), func(node string) bool { return node == "" })
}

// views returns the snapshots of those nodes.
func (r Run) views() (out []*collectors.Snapshot) {
	for _, node := range r.viewpoints() {
		out = append(out, r.Views[node])
	}
	return out
}
