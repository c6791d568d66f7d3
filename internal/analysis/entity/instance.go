package entity

import (
	"cmp"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
)

// An Instance is one process: of the control plane, an etcd member, or the kubelet or runtime of a Host.
type Instance struct {
	collectors.Target
	Program  c.Program
	Pod      string         // its name; empty if none is known
	Listed   []Listed       // that pod, for each viewpoint that listed it
	Host     *Host          // nil unless its node was seen from within
	Manifest *host.Manifest // on that node; may be nil
	// Unlisted is set if only its node shows it.
	Unlisted bool

	ip      string
	state   State
	scraped bool // its metrics were read, perhaps from Prometheus
	aside   bool // it is no replica of its component: a separate etcd, the pod of a removed member
}

// A Listed is a pod as one viewpoint got it from the API.
type Listed struct {
	cluster.Instance
	View *collectors.Snapshot
}

// A State says whether a process answered.
type State string

// The states.
const (
	Responding State = "responding"
	Down       State = "down"
	Unreached  State = "unreached"
)

// State weighs an answer of its own most, from any viewpoint, then evidence that it is down, then its metrics.
func (i *Instance) State() State {
	if i.scraped && i.state == Unreached {
		return Responding
	}
	return i.state
}

// Observe adds evidence on the state.
func (i *Instance) Observe(s State) {
	if i.state != Responding && s != Unreached {
		i.state = s
	}
}

func stateOf(answered, down bool) State {
	switch {
	case answered:
		return Responding
	case down:
		return Down
	}
	return Unreached
}

// RunsIn reports whether an entity is the instance's pod.
func (i *Instance) RunsIn(pod ID) bool { return pod.Kind == Pod && i.Pod != "" && i.Pod == pod.Base() }

// StaticPod returns the name in its manifest, which lacks the node's, or "" if it is not known to be a static pod.
func (i *Instance) StaticPod() string {
	if i.Manifest != nil {
		return cmp.Or(i.Manifest.Pod, string(i.Program))
	}
	for _, p := range i.Listed {
		if name, ok := strings.CutSuffix(p.Pod, "-"+p.Node); ok && p.Static && !p.MadeUp && p.Node != "" {
			return name
		}
	}
	return ""
}
