// Package dra tells whether a node has the devices that resource claims ask for,
// by the rules of the scheduler's allocator and with the features that Kubernetes 1.37
// has on by default.
//
// The allocator itself (k8s.io/dynamic-resource-allocation/structured) only takes part
// in the tests, which hold this package against it. It would bring 66 packages into the
// program, a registry of metrics among them, and each start would wait for what they set
// up: half as long again.
package dra

import (
	"errors"
	"fmt"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
)

// An Inventory is what there is of devices in a cluster, and what of it is in use.
// Several goroutines may ask it.
type Inventory struct {
	classes map[string]*resourcev1.DeviceClass
	onNode  map[string][]*resourcev1.ResourceSlice // what no other node reaches
	shared  []*resourcev1.ResourceSlice
	pools   map[poolID]*allOfPool
	inUse   map[deviceID]bool
	// shares are what claims have of devices that several may have. One is there
	// also where it is nothing.
	shares    map[deviceID]capacity
	selectors selectors
}

type poolID struct{ driver, pool string }

func (p poolID) String() string { return p.driver + "/" + p.pool }

type deviceID struct {
	poolID
	device string
}

func (d deviceID) String() string { return d.poolID.String() + "/" + d.device }

// allOfPool are the slices of a pool, for whatever nodes.
type allOfPool struct {
	slices []*resourcev1.ResourceSlice
	newest int64 // generation
}

// New takes stock of what the slices offer and the claims have.
func New(slices []*resourcev1.ResourceSlice, classes []*resourcev1.DeviceClass, claims []*resourcev1.ResourceClaim) *Inventory {
	v := &Inventory{classes: map[string]*resourcev1.DeviceClass{}, onNode: map[string][]*resourcev1.ResourceSlice{}, pools: map[poolID]*allOfPool{},
		inUse: map[deviceID]bool{}, shares: map[deviceID]capacity{}}
	for _, c := range classes {
		v.classes[c.Name] = c
	}
	for _, s := range slices {
		v.addSlice(s)
	}
	for _, c := range claims {
		if c.Status.Allocation != nil {
			for i := range c.Status.Allocation.Devices.Results {
				v.use(&c.Status.Allocation.Devices.Results[i])
			}
		}
	}
	return v
}

func (v *Inventory) addSlice(s *resourcev1.ResourceSlice) {
	id := poolID{s.Spec.Driver, s.Spec.Pool.Name}
	p := v.pools[id]
	if p == nil {
		p = &allOfPool{newest: s.Spec.Pool.Generation}
		v.pools[id] = p
	}
	p.newest = max(p.newest, s.Spec.Pool.Generation)
	// Without the feature for them the scheduler passes over slices with
	// compatibility groups, which leaves their pool incomplete.
	if hasGroups(s) {
		return
	}
	p.slices = append(p.slices, s)
	if n := s.Spec.NodeName; n != nil && *n != "" {
		v.onNode[*n] = append(v.onNode[*n], s)
	} else {
		v.shared = append(v.shared, s)
	}
}

func hasGroups(s *resourcev1.ResourceSlice) bool {
	for i := range s.Spec.Devices {
		for _, c := range s.Spec.Devices[i].ConsumesCounters {
			if len(c.CompatibilityGroups) > 0 {
				return true
			}
		}
	}
	return false
}

func (v *Inventory) use(x *resourcev1.DeviceRequestAllocationResult) {
	id := deviceID{poolID{x.Driver, x.Pool}, x.Device}
	switch {
	case x.AdminAccess != nil && *x.AdminAccess:
		// Who looks after a device does not keep it from others.
	case x.ShareID == nil:
		v.inUse[id] = true
	default:
		if v.shares[id] == nil {
			v.shares[id] = capacity{}
		}
		v.shares[id].add(x.ConsumedCapacity)
	}
}

var (
	// ErrTooManyWays is that of a search that was not let go on.
	ErrTooManyWays = errors.New("too many combinations to try")
	// ErrInvalidPool is why a node on which the devices were not found may have them
	// after all. The scheduler goes on to the next node. The words are the scheduler's.
	ErrInvalidPool = errors.New("invalid resource pools were encountered")
	// ErrSharedCapacity means that the result is unknown: the simulation lacks the feature DRASharedConsumableCapacity.
	ErrSharedCapacity = errors.New("ktriage does not simulate devices that take a counter's value from a claim")
)

// A NotUnderstoodError is that of a selector that the API server took and ktriage
// cannot read.
type NotUnderstoodError struct {
	Expression string
	Err        error
}

func (e *NotUnderstoodError) Error() string {
	return fmt.Sprintf("ktriage cannot read the selector %q: %v", e.Expression, e.Err)
}

func (e *NotUnderstoodError) Unwrap() error { return e.Err }

// Allocate tells whether the node has free devices for all the claims at once. It asks
// goOn before each step, of which there can be more than anybody can wait for. An error
// that is none of those above ends the scheduler's attempt to place the pod anywhere.
func (v *Inventory) Allocate(n *v1.Node, claims []*resourcev1.ResourceClaim, goOn func() bool) (bool, error) {
	s, err := v.newSearch(n, claims, goOn)
	if err != nil {
		return false, err
	}
	ok, err := s.from(0, 0)
	if ok || err != nil {
		return ok, err
	}
	for _, p := range s.pools {
		if p.invalid {
			return false, ErrInvalidPool
		}
	}
	return false, nil
}

func (v *Inventory) newSearch(n *v1.Node, claims []*resourcev1.ResourceClaim, goOn func() bool) (*search, error) {
	pools, err := v.poolsFor(n)
	if err != nil {
		return nil, err
	}
	s := &search{Inventory: v, node: n, goOn: goOn, pools: pools, taken: map[deviceID][]int{}, administered: map[deviceID][]int{}, sharing: map[deviceID][]capacity{}, matches: map[match]bool{}}
	for _, p := range pools {
		s.devices = append(s.devices, p.devices...)
	}
	for _, c := range claims {
		if err := s.read(c); err != nil {
			return nil, err
		}
	}
	return s, nil
}
