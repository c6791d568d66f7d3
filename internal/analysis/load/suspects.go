package load

import (
	"slices"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var resourceName = lazyregexp.New(`^[a-z][a-z0-9-]*(\.[a-z0-9][a-z0-9-]*)*$`)

// ValidResource reports whether a name has the form "pods" or "deployments.apps".
func ValidResource(name string) bool { return resourceName().MatchString(name) }

// Leases is the resource of heartbeats and leader election.
const Leases = "leases.coordination.k8s.io"

// routine lists the resources that every cluster writes all day.
var routine = []string{
	"pods", "nodes", "events", Leases, "endpoints", "endpointslices.discovery.k8s.io", "replicasets.apps",
}

// WritesPerPod is how many writes of Events, or of one of followPods, the creation or deletion of a pod explains.
const WritesPerPod = 4

// followPods lists the resources that are written a few times for each pod that starts or stops.
var followPods = []string{
	"pods", "endpoints", "endpointslices.discovery.k8s.io", "replicasets.apps", "deployments.apps", "statefulsets.apps",
	"daemonsets.apps", "jobs.batch", "poddisruptionbudgets.policy",
}

// Suspicion says which of a resource's metrics call for sampling. The limits
// are below the default thresholds of the checks.
type Suspicion struct{ Writes, Lists, Watches, Stock, Edits, Rejections bool }

// Any reports whether there is a reason to sample.
func (s Suspicion) Any() bool { return s != Suspicion{} }

// suspicion compares a resource's traffic with what the size of the cluster explains.
func (in interval) suspicion(resource string) Suspicion {
	t, seconds := in.of(resource), in.length.Seconds()
	nodes, pods := in.of("nodes").Objects, in.of("pods").Objects
	churn := WritesPerPod * (in.of("pods").Creates + in.of("pods").Deletes)
	usual := 0.8
	switch {
	case resource == Leases: // kubelets renew every 10s, elected leaders every 2s
		usual = 1.5 + max(2, nodes/10+(t.Objects-nodes)/2)
	case resource == "events":
		usual = min(8+churn, 40) // a rate near 50/s is a flood, whatever causes it
	case slices.Contains(routine, resource):
		usual = 1.8 + t.Objects/300 // kubelets report a node's status every 5 minutes
	}
	if slices.Contains(followPods, resource) {
		usual += churn
	}
	writes := t.Writes() + t.Conflicts
	lists := t.Lists + t.RejectedLists
	// A few lists are usual, and they may be those of another run of ktriage.
	heavy := (t.ListVolume() >= 1<<20 || t.Listed >= 100) && t.Listed*seconds >= 4*t.Objects
	s := Suspicion{
		Writes: writes*seconds >= 4 && (writes >= usual || t.Writes()*t.writeSize() >= 100<<10),
		Lists: lists*seconds >= 20 && lists >= 4 || lists*seconds >= 6 && heavy ||
			t.WatchesEnded >= 1 && t.InitialEvents >= 500,
		Watches: t.Watches >= in.usualWatches(resource) && t.WatchGrowth >= 0.5 ||
			t.Watches >= StandingWatches*in.usualWatches(resource),
		Stock: resource != "events" && t.Objects >= 1000+10*pods+10*nodes || resource == "pods" && pods >= 1000+250*nodes,
	}
	if !slices.Contains(routine, resource) {
		// Pods explain a workload's status, but not the changes of its spec that start and stop them.
		s.Edits = t.Edits*seconds >= 4 && t.Edits >= 0.3
		s.Rejections = t.Rejected*seconds >= 4 && t.Rejected >= SteadyRejections
	}
	if !in.sizeKnown() {
		s.Watches, s.Stock = false, false
	}
	return s
}

// SteadyRejections is the rate of rejected writes from which a client is retrying, and nobody is typing.
const SteadyRejections = 0.3

// StandingWatches is the multiple of the usual watches that is a leak even
// without growth: the API server ends watches after 30 to 60 minutes, so a leak levels off.
const StandingWatches = 10

// usualWatches allows for controllers, three agents per node and one watch per
// pod. Kubelets also watch each ConfigMap and Secret that a pod mounts. It is 0 if unknown.
func (in interval) usualWatches(resource string) float64 {
	if !in.sizeKnown() {
		return 0
	}
	pods := in.of("pods").Objects
	if resource == "configmaps" || resource == "secrets" {
		pods *= 3
	}
	return 50 + 3*in.of("nodes").Objects + pods
}
