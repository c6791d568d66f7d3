package dra

import (
	"cmp"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
)

// A pool is what a node reaches of one. Nothing is allocated from one that its driver
// is still writing, or has written wrongly.
type pool struct {
	poolID
	incomplete, invalid bool
	bindsLater          bool      // some device takes its time to get ready
	devices             []*device // in the order in which the scheduler tries them
	left                map[counter]*resource.Quantity
}

// A counter is shared by the partitions of a device.
type counter struct{ set, name string }

type device struct {
	*resourcev1.Device
	id   deviceID
	pool *pool
	// perDevice: the slice leaves it to each device to tell its nodes.
	perDevice bool
	facts     map[string]any // for selectors
}

// reaches tells whether a node has what is for one by name, for all, or for those that
// a selector matches.
func reaches(n *v1.Node, name *string, all *bool, selector *v1.NodeSelector) (bool, error) {
	switch {
	case name != nil && *name != "":
		return *name == n.Name, nil
	case all != nil && *all:
		return true, nil
	case selector != nil:
		s, err := nodeaffinity.NewNodeSelector(selector)
		if err != nil {
			return false, err
		}
		return s.Match(n), nil
	}
	return false, nil
}

func reachesSlice(n *v1.Node, s *resourcev1.ResourceSlice) (bool, error) {
	ok, err := reaches(n, s.Spec.NodeName, s.Spec.AllNodes, s.Spec.NodeSelector)
	if ok || err != nil || s.Spec.PerDeviceNodeSelection == nil || !*s.Spec.PerDeviceNodeSelection {
		return ok, err
	}
	for i := range s.Spec.Devices {
		d := &s.Spec.Devices[i]
		if ok, err := reaches(n, d.NodeName, d.AllNodes, d.NodeSelector); ok || err != nil {
			return ok, err
		}
	}
	return false, nil
}

// poolsFor are the pools of which the node reaches something.
func (v *Inventory) poolsFor(n *v1.Node) ([]*pool, error) {
	reached := map[poolID][]*resourcev1.ResourceSlice{}
	for _, s := range slices.Concat(v.onNode[n.Name], v.shared) {
		ok, err := reachesSlice(n, s)
		if err != nil {
			return nil, fmt.Errorf("node selection of resource slice %s: %w", s.Name, err)
		}
		if !ok {
			continue
		}
		id := poolID{s.Spec.Driver, s.Spec.Pool.Name}
		switch of := reached[id]; {
		case len(of) == 0 || s.Spec.Pool.Generation > of[0].Spec.Pool.Generation:
			reached[id] = []*resourcev1.ResourceSlice{s}
		case s.Spec.Pool.Generation == of[0].Spec.Pool.Generation:
			reached[id] = append(of, s)
		}
	}
	var out []*pool
	for id, of := range reached {
		spec := of[0].Spec.Pool
		var others []*resourcev1.ResourceSlice
		if int64(len(of)) != spec.ResourceSliceCount {
			all := v.pools[id]
			if all.newest > spec.Generation {
				continue // the driver replaces it, and the node has nothing of the new one yet
			}
			for _, s := range all.slices {
				if s.Spec.Pool.Generation == spec.Generation && !slices.Contains(of, s) {
					others = append(others, s)
				}
			}
			if int64(len(of)+len(others)) != spec.ResourceSliceCount {
				out = append(out, &pool{poolID: id, incomplete: true})
				continue
			}
		}
		if slices.ContainsFunc(slices.Concat(of, others), sharesCapacity) {
			return nil, ErrSharedCapacity
		}
		out = append(out, v.pool(id, of, others))
	}
	slices.SortFunc(out, func(a, b *pool) int {
		if a.bindsLater != b.bindsLater {
			if b.bindsLater {
				return -1
			}
			return 1
		}
		return cmp.Or(cmp.Compare(a.driver, b.driver), cmp.Compare(a.pool, b.pool))
	})
	return out, nil
}

// sharesCapacity reports whether a device of the slice consumes a counter by an amount that is not fixed.
func sharesCapacity(s *resourcev1.ResourceSlice) bool {
	for _, d := range s.Spec.Devices {
		for _, consumed := range d.ConsumesCounters {
			for _, c := range consumed.Counters {
				if c.Value == nil {
					return true
				}
			}
		}
	}
	return false
}

// pool makes one of the slices that the node reaches. The others tell of counters too,
// and of devices that consume them.
func (v *Inventory) pool(id poolID, of, others []*resourcev1.ResourceSlice) *pool {
	slices.SortFunc(of, func(a, b *resourcev1.ResourceSlice) int { return cmp.Compare(a.Name, b.Name) })
	p := &pool{poolID: id, left: map[counter]*resource.Quantity{}}
	bad := &pool{poolID: id, invalid: true}
	all := slices.Concat(of, others)
	sets := map[string]bool{}
	for _, s := range all {
		for _, set := range s.Spec.SharedCounters {
			if sets[set.Name] {
				return bad
			}
			sets[set.Name] = true
			for name, c := range set.Counters {
				q := c.Value
				p.left[counter{set.Name, name}] = &q
			}
		}
	}
	names := map[string]bool{}
	for i, s := range all {
		if len(s.Spec.SharedCounters) > 0 {
			continue
		}
		for j := range s.Spec.Devices {
			d := &device{Device: &s.Spec.Devices[j], pool: p, perDevice: s.Spec.PerDeviceNodeSelection != nil && *s.Spec.PerDeviceNodeSelection}
			d.id = deviceID{id, d.Name}
			if !p.counts(d, sets) {
				return bad
			}
			if _, some := v.shares[d.id]; some || v.inUse[d.id] {
				p.consume(d, true)
			}
			if i >= len(of) {
				continue
			}
			if names[d.Name] {
				return bad
			}
			names[d.Name] = true
			p.bindsLater = p.bindsLater || d.BindingConditions != nil
			p.devices = append(p.devices, d)
		}
	}
	return p
}

// counts tells whether there are the counters that the device consumes.
func (p *pool) counts(d *device, sets map[string]bool) bool {
	for _, c := range d.ConsumesCounters {
		if !sets[c.CounterSet] {
			return false
		}
		for name := range c.Counters {
			if p.left[counter{c.CounterSet, name}] == nil {
				return false
			}
		}
	}
	return true
}

// consume takes from the counters what the device consumes, or gives it back.
func (p *pool) consume(d *device, take bool) {
	for _, c := range d.ConsumesCounters {
		for name, x := range c.Counters {
			if q := p.left[counter{c.CounterSet, name}]; take {
				q.Sub(*x.Value)
			} else {
				q.Add(*x.Value)
			}
		}
	}
}

// overdrawn tells whether more is consumed than there is, of any counter: the scheduler
// looks at all of the pool.
func (p *pool) overdrawn() bool {
	for _, q := range p.left {
		if q.Sign() < 0 {
			return true
		}
	}
	return false
}
