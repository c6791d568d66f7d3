package setup

import (
	"cmp"

	c "github.com/ktriage/ktriage/checks/condition"
)

// A Hazard is what a change of a setting can do that restoring the setting does not undo.
type Hazard struct {
	Harm Harm
	// Effect is a clause for the operator, such as "the kubelet can reject running pods". Without it, the row's Dependents say enough.
	Effect string
	// Guard says what must be seen before such a change is made.
	Guard Guard
	// Capacity is what the setting bounds, if the harm comes from leaving too little room.
	Capacity Capacity
	// RestartsStaticPods says that the node's etcd member and API server restart too.
	RestartsStaticPods bool
	// IsOfFirstUse says that only adding the setting does harm, so a lost file that had it may be put back.
	IsOfFirstUse bool

	when changeTest // nil for every change
}

// A Harm is a kind of hazard.
type Harm int

// The harms.
const (
	Harmless               Harm = iota
	RedirectsData               // a program reads and writes other data than before
	LosesData                   // data is deleted, or cannot be read or written any more
	EvictsPods                  // pods end for good, and their emptyDir volumes are deleted
	RestartsContainers          // which ends the pods that have restartPolicy Never
	InvalidatesCredentials      // tokens, certificates or permissions stop working
	InvalidatesAllocations      // addresses or API versions that stored objects have are no longer valid
	ShortensHistory             // logs, Events, old revisions or unused images are deleted sooner, as the setting intends
)

// A Guard is the evidence that makes a hazardous change acceptable.
type Guard int

// The guards. The zero Guard refuses, so a new hazard is safe without further code.
const (
	Refuse          Guard = iota // nothing that ktriage can observe shows the change to be safe
	Warn                         // the operator decides
	SameMember                   // etcd starts on the same data, in the same cluster
	SameStore                    // the new etcd address and prefix lead to the cluster's current objects
	SameCluster                  // the kubelet's new API server knows the node's pods
	SameStaticPods               // the new directory defines the running static pods unchanged
	KeepsKeys                    // the new encryption configuration reads all that the old one reads
	UnusedPath                   // the new path holds nothing that the program would overwrite or delete
	FitsUse                      // present use is within the new Capacity
	Drained                      // the node has no pod that would lose anything
	NodesReady                   // no node is NotReady, so no eviction is being held back
	TrustsAPIServer              // the new CA bundle verifies the API server's serving certificate
)

// A Capacity is something of which a setting can leave less than is in use.
type Capacity int

// The capacities.
const (
	NoCapacity Capacity = iota
	PodCount
	PodsPerCore
	Reservation       // a higher value leaves less room
	EvictionThreshold // likewise
	DatabaseQuota
	ContainerMemory
)

// HazardOf returns the hazard of one change, or the zero Hazard. For example, lowering --event-ttl has one, and raising it has none.
func HazardOf(p c.Program, change Change) Hazard {
	row := RowOf(p, change)
	effective := func(value string) string {
		if p == c.Kubelet && LeavesDefault(change.Setting, value) {
			return row.Unset
		}
		if value == Empty {
			return ""
		}
		return cmp.Or(value, row.Unset)
	}
	if isDurationWithoutUnit(change.From, row) { // the program has rejected it, so it was never in effect
		change.From = ""
	}
	change.From, change.To = effective(change.From), effective(change.To)
	if change.From == change.To || (row.Hazard.when != nil && !row.Hazard.when(change)) {
		return Hazard{}
	}
	return row.Hazard
}

// IsAlwaysRefused reports whether ktriage fix refuses the change whatever the state of the cluster.
func (h Hazard) IsAlwaysRefused() bool {
	return h.Harm != Harmless && (h.Guard == Refuse || h.Guard == SameMember)
}

func hazard(harm Harm, guard Guard, effect string) Hazard {
	return Hazard{Harm: harm, Guard: guard, Effect: effect}
}

func (h Hazard) only(when changeTest) Hazard {
	h.when = when
	return h
}

func (h Hazard) onFirstUse() Hazard {
	h.IsOfFirstUse = true
	return h.only(isAdded)
}

func (h Hazard) bounding(capacity Capacity) Hazard {
	h.Capacity = capacity
	return h
}

func (h Hazard) withStaticPods() Hazard {
	h.RestartsStaticPods = true
	return h
}

func locksOut(effect string) Hazard { return hazard(InvalidatesCredentials, Warn, effect) }

func deletesSooner(what string) Hazard {
	return hazard(ShortensHistory, Warn, what+" are deleted sooner, and an undo does not bring them back").only(isTightened)
}

var (
	credentials = hazard(InvalidatesCredentials, Warn, "")
	allocations = hazard(InvalidatesAllocations, Warn, "")
	writesFile  = hazard(LosesData, UnusedPath, "the program writes to that path")
)
