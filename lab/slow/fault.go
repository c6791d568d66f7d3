// Package slow measures ktriage on a cluster that works, but slowly.
//
// A seed draws each fault: a resource, a place, a strength, and whether it comes in bursts. A client that shares no code
// with ktriage measures the effect. Trials follow each other on one three-node kubeadm lab, so each has repaired faults in its past.
package slow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// A Resource is what a fault takes away.
type Resource string

// The resources.
const (
	None          Resource = "none" // a control
	DiskLatency   Resource = "disk-latency"
	DiskIOPS      Resource = "disk-iops"
	DiskBandwidth Resource = "disk-bandwidth"
	CPUQuota      Resource = "cpu-quota"
	CPUCompetitor Resource = "cpu-competitor"
	Memory        Resource = "memory"
	LinkDelay     Resource = "link-delay"
	LinkLoss      Resource = "link-loss"
	LinkSaturated Resource = "link-saturated"
	DatabaseSize  Resource = "database-size"
	LargeObjects  Resource = "large-objects"
	Lists         Resource = "lists"
	Webhook       Resource = "webhook"
	Seats         Resource = "apf-seats"
	RateLimit     Resource = "rate-limit"
)

// Resources lists those that a fault can take.
func Resources() []Resource {
	return []Resource{
		DiskLatency, DiskIOPS, DiskBandwidth, CPUQuota, CPUCompetitor, Memory, LinkDelay, LinkLoss, LinkSaturated,
		DatabaseSize, LargeObjects, Lists, Webhook, Seats, RateLimit,
	}
}

// HeldBack reports whether the resource is left out of a series unless it is asked for.
func (r Resource) HeldBack() bool { return r == Memory || r == LinkLoss }

func (r Resource) isOfNode() bool {
	return !slices.Contains([]Resource{None, LargeObjects, Lists, Webhook, Seats, RateLimit}, r)
}

// SelectResources reads a list, separated by commas. An empty one means all that may be used, and controls.
func SelectResources(list string, heldBack bool) ([]Resource, error) {
	usable := slices.DeleteFunc(Resources(), func(r Resource) bool { return r.HeldBack() && !heldBack })
	if list == "" {
		return append(usable, None, None, None, None, None), nil
	}
	var selected []Resource
	for name := range strings.SplitSeq(list, ",") {
		if r := Resource(name); r != None && !slices.Contains(usable, r) {
			return nil, fmt.Errorf("cannot use the resource %q: there are %v, and %s", name, usable, None)
		}
		selected = append(selected, Resource(name))
	}
	return selected, nil
}

// A Place says which nodes a fault is on, by the role of their etcd members.
type Place string

// The places.
const (
	Cluster  Place = "cluster" // the fault is not a node's
	Leader   Place = "leader"
	Follower Place = "follower"
	Two      Place = "two-followers"
	All      Place = "all"
)

// A Fault is one draw.
type Fault struct {
	Resource Resource `json:"resource"`
	Place    Place    `json:"place"`
	// Strength runs from 0, which an operator would just notice, to 1.
	Strength float64 `json:"strength"`
	Bursts   bool    `json:"bursts,omitempty"`
	// Choice picks among equal alternatives, such as two followers.
	Choice int `json:"choice"`
}

// Draw returns the nth fault of a seed. Each round has every entry of resources once.
func Draw(seed uint64, resources []Resource, n int) Fault {
	order := rand.New(rand.NewPCG(seed, uint64(n/len(resources)))).Perm(len(resources))
	r := rand.New(rand.NewPCG(^seed, uint64(n)))
	f := Fault{Resource: resources[order[n%len(resources)]], Place: Cluster, Strength: float64(r.IntN(101)) / 100, Choice: r.IntN(6)}
	if f.Resource.isOfNode() {
		f.Place = []Place{Leader, Leader, Follower, Follower, Two, All}[r.IntN(6)]
	}
	if f.Resource == CPUCompetitor && f.Place != Leader { // more would starve the host, which all nodes share
		f.Place = Follower
	}
	f.Bursts = r.IntN(4) == 0 && slices.Contains([]Resource{DiskIOPS, CPUQuota, CPUCompetitor, LinkDelay, LinkSaturated, Webhook}, f.Resource)
	return f
}

// between interpolates by the fault's strength.
func (f Fault) between(mild, severe float64) int { return int(mild + f.Strength*(severe-mild)) }
