package host

import (
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

// A HostSource is where --ssh found a host that neither the user nor the API server named.
type HostSource string

// The sources of hosts.
const (
	FromRecord      HostSource = "last-healthy-run"
	FromCertificate HostSource = "serving-certificate"
	FromKubeconfig  HostSource = "kubeconfig"
	FromEtcd        HostSource = "etcd-members"
)

// NotVisited marks the unknown of a node that gave no capture. SSH does not depend on the control plane, so no outage explains it.
const NotVisited condition.Flag = "not-visited"

// A Visit is the attempt to capture one node, in a run with several viewpoints.
type Visit struct {
	Node         string          `json:"node"`                   // empty if the nodes could not be chosen
	AheadSeconds float64         `json:"aheadSeconds,omitempty"` // of its clock, against that of the run
	Gap          *collectors.Gap `json:"gap,omitempty"`
}

// Visits are answered by the run itself.
var Visits = fact[[]Visit]("host.visits", "the nodes that were captured with --ssh or given as captures, and the offsets of their clocks", "config:/visits")
