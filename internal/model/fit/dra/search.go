package dra

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/dynamic-resource-allocation/resourceclaim"
)

// A search tries the devices of a node for one request after the other, and goes back
// where the rest finds none. Of the devices for one request it does not try the same
// ones in another order.
type search struct {
	*Inventory
	node         *v1.Node
	goOn         func() bool
	pools        []*pool
	devices      []*device
	claims       []*claim
	taken        map[deviceID][]int      // by which of the claims
	administered map[deviceID][]int      // the same for admin access
	sharing      map[deviceID][]capacity // of devices that several may have
	matches      map[match]bool

	// overlooked, unless it is nil, makes the search ignore taints. It gets those that the last request for each device did not tolerate.
	overlooked map[*device][]resourcev1.DeviceTaint
}

type claim struct {
	requests    [][]*request // the alternatives for each
	least       []int64      // devices that the requests from each on need
	taken       int64
	constraints []*constraint
}

type request struct {
	what  string // of errors
	names []string
	resourcev1.ExactDeviceRequest
	class *resourcev1.DeviceClass
	admin bool
	all   []*device // where it asks for all
}

type match struct {
	*request
	*device
}

// A constraint holds for the devices of some requests, or of all of a claim.
type constraint struct {
	requests  []string
	attribute string
	distinct  bool
	values    []any
}

// read makes out what a claim asks for.
func (s *search) read(c *resourcev1.ResourceClaim) error {
	out := &claim{least: make([]int64, len(c.Spec.Devices.Requests)+1)}
	id := c.Namespace + "/" + c.Name
	for i := range c.Spec.Devices.Requests {
		q := &c.Spec.Devices.Requests[i]
		var alternatives []*request
		if q.Exactly != nil {
			alternatives = []*request{{names: []string{q.Name}, ExactDeviceRequest: *q.Exactly}}
		}
		for _, x := range q.FirstAvailable {
			alternatives = append(alternatives, &request{names: []string{q.Name, q.Name + "/" + x.Name}, ExactDeviceRequest: resourcev1.ExactDeviceRequest{DeviceClassName: x.DeviceClassName,
				Selectors: x.Selectors, AllocationMode: x.AllocationMode, Count: x.Count, Tolerations: x.Tolerations, Capacity: x.Capacity, DerivedAttributes: x.DerivedAttributes}})
		}
		if len(alternatives) == 0 {
			return fmt.Errorf("claim %s, request %s: unsupported request type", id, q.Name)
		}
		for _, a := range alternatives {
			a.what = fmt.Sprintf("claim %s, request %s", id, a.names[len(a.names)-1])
			a.admin = a.AdminAccess != nil && *a.AdminAccess
			if err := s.prepare(a); err != nil {
				return err
			}
		}
		out.requests = append(out.requests, alternatives)
		least := slices.MinFunc(alternatives, func(a, b *request) int { return int(a.Count - b.Count) }).Count
		if least > resourcev1.AllocationResultsMaxSize-out.least[0] {
			return fmt.Errorf("claim %s requests more than the limit of %d devices", id, resourcev1.AllocationResultsMaxSize)
		}
		for j := range i + 1 {
			out.least[j] += least
		}
	}
	for i, x := range c.Spec.Devices.Constraints {
		switch {
		case x.MatchAttribute != nil:
			out.constraints = append(out.constraints, &constraint{requests: x.Requests, attribute: string(*x.MatchAttribute)})
		case x.DistinctAttribute != nil:
			out.constraints = append(out.constraints, &constraint{requests: x.Requests, attribute: string(*x.DistinctAttribute), distinct: true})
		default:
			return fmt.Errorf("claim %s, constraint #%d: empty constraint (unsupported constraint type?)", id, i)
		}
	}
	s.claims = append(s.claims, out)
	return nil
}

// prepare finds the class of a request, and all devices for one that wants them all.
func (s *search) prepare(q *request) error {
	if len(q.DerivedAttributes) > 0 {
		return fmt.Errorf("%s: cannot handle request with derived attributes, the feature is disabled", q.what)
	}
	if q.class = s.classes[q.DeviceClassName]; q.class == nil {
		return fmt.Errorf("%s: could not retrieve device class %s", q.what, q.DeviceClassName)
	}
	switch q.AllocationMode {
	case resourcev1.DeviceAllocationModeExactCount:
		return nil
	case resourcev1.DeviceAllocationModeAll:
	default:
		return fmt.Errorf("%s: unsupported count mode %s", q.what, q.AllocationMode)
	}
	for _, p := range s.pools {
		// What the driver has not told of yet would belong to all.
		switch {
		case p.incomplete:
			return fmt.Errorf("%s: asks for all devices, but resource pool %s is currently being updated: %w", q.what, p.poolID, ErrInvalidPool)
		case p.invalid:
			return fmt.Errorf("%s: asks for all devices, but resource pool %s is currently invalid: %w", q.what, p.poolID, ErrInvalidPool)
		}
		for _, d := range p.devices {
			ok, err := s.suits(q, d)
			if err != nil {
				return err
			}
			if !ok {
				continue
			}
			// Whether enough is left is asked later: a device that has too little makes
			// all of them not available, one that is too small is none of them.
			if _, ok, err = s.capacityFor(q, d, false); err != nil {
				return err
			} else if ok {
				q.all = append(q.all, d)
			}
		}
	}
	q.Count = int64(len(q.all))
	return nil
}

// from finds devices for the requests from the r-th of the c-th claim on.
func (s *search) from(c, r int) (bool, error) {
	if c == len(s.claims) {
		return true, nil
	}
	x := s.claims[c]
	if r == len(x.requests) {
		return s.from(c+1, 0)
	}
	for _, q := range x.requests[r] {
		if q.Count > resourcev1.AllocationResultsMaxSize || x.taken+q.Count+x.least[r+1] > resourcev1.AllocationResultsMaxSize ||
			q.AllocationMode == resourcev1.DeviceAllocationModeAll && q.Count == 0 {
			continue
		}
		if ok, err := s.place(c, r, q, 0, 0); ok || err != nil {
			return ok, err
		}
	}
	return false, nil
}

// place finds the n-th device for a request among those from start on, and then what
// comes after it.
func (s *search) place(c, r int, q *request, n int64, start int) (bool, error) {
	if !s.goOn() {
		return false, ErrTooManyWays
	}
	if n == q.Count {
		return s.from(c, r+1)
	}
	if q.all != nil {
		if !s.free(c, q, q.all[n]) {
			return false, nil
		}
		return s.try(c, r, q, n, q.all[n], 0)
	}
	for i := start; i < len(s.devices); i++ {
		d := s.devices[i]
		if !s.free(c, q, d) {
			continue
		}
		ok, err := s.suits(q, d)
		if ok {
			ok, err = s.try(c, r, q, n, d, i+1)
		}
		if ok || err != nil {
			return ok, err
		}
	}
	return false, nil
}

// try takes a device, and gives it back where the rest does not come out.
func (s *search) try(c, r int, q *request, n int64, d *device, next int) (bool, error) {
	undo, err := s.take(c, q, d)
	if undo == nil || err != nil {
		return false, err
	}
	s.claims[c].taken++
	ok, err := s.place(c, r, q, n+1, next)
	if !ok {
		s.claims[c].taken--
		undo()
	}
	return ok, err
}

func (d *device) shared() bool {
	return d.AllowMultipleAllocations != nil && *d.AllowMultipleAllocations
}

// free tells whether nobody has the device. Who looks after devices may have any, but
// not twice.
func (s *search) free(c int, q *request, d *device) bool {
	if !d.shared() && (slices.Contains(s.taken[d.id], c) || slices.Contains(s.administered[d.id], c)) {
		return false
	}
	_, hasShares := s.shares[d.id] // it may have allowed several allocations earlier
	return q.admin || (!s.inUse[d.id] && len(s.taken[d.id]) == 0 && (d.shared() || !hasShares))
}

// take allocates a device that is free. It returns nil where that cannot be.
func (s *search) take(c int, q *request, d *device) (undo func(), err error) {
	consumed, enough, err := s.capacityFor(q, d, true)
	// Of all devices the scheduler first asks whether they go together, an error if not.
	if err != nil || !enough && q.all == nil {
		return nil, err
	}
	_, used := s.shares[d.id]
	consumes := !q.admin && len(d.ConsumesCounters) > 0 && !(d.shared() && (used || len(s.sharing[d.id]) > 0)) // who shares a device does not count it again
	if consumes {
		d.pool.consume(d, true)
	}
	added := 0
	constraints := s.claims[c].constraints
	back := func() {
		for _, x := range constraints[:added] {
			x.remove(q)
		}
		if consumes {
			d.pool.consume(d, false)
		}
	}
	if consumes && d.pool.overdrawn() || !s.tolerates(q, d) {
		back()
		return nil, nil
	}
	for _, x := range constraints {
		if !x.add(q, d) {
			back()
			if q.all != nil {
				return nil, fmt.Errorf("%s: cannot add device %s because a claim constraint would not be satisfied", q.what, d.id)
			}
			return nil, nil
		}
		added++
	}
	if !enough {
		back()
		return nil, nil
	}
	if q.admin { // it consumes nothing, and keeps no other claim from the device
		s.administered[d.id] = append(s.administered[d.id], c)
		return func() {
			s.administered[d.id] = s.administered[d.id][:len(s.administered[d.id])-1]
			back()
		}, nil
	}
	if d.shared() {
		s.sharing[d.id] = append(s.sharing[d.id], consumed)
		return func() {
			s.sharing[d.id] = s.sharing[d.id][:len(s.sharing[d.id])-1]
			back()
		}, nil
	}
	s.taken[d.id] = append(s.taken[d.id], c)
	return func() {
		s.taken[d.id] = s.taken[d.id][:len(s.taken[d.id])-1]
		back()
	}, nil
}

// capacityFor is what a request consumes of the device, and whether the device has as
// much: in all, or left.
func (s *search) capacityFor(q *request, d *device, left bool) (capacity, bool, error) {
	if q.admin {
		return nil, offers(d, q.Capacity), nil
	}
	consumed, ok, err := consumption(d, q.Capacity)
	if err != nil {
		return nil, false, fmt.Errorf("%s: checking capacity for device %s: %w", q.what, d.id, err)
	}
	if !ok {
		return nil, false, nil
	}
	sum := capacity{}
	sum.add(consumed)
	if left {
		sum.add(s.shares[d.id])
		for _, x := range s.sharing[d.id] {
			sum.add(x)
		}
	}
	for name, c := range d.Capacity {
		if q := sum[name]; q.Cmp(c.Value) > 0 {
			return nil, false, nil
		}
	}
	return consumed, true, nil
}

func untolerated(q *request, d *device) (out []resourcev1.DeviceTaint) {
	for _, t := range d.Taints {
		if (t.Effect == resourcev1.DeviceTaintEffectNoSchedule || t.Effect == resourcev1.DeviceTaintEffectNoExecute) &&
			!slices.ContainsFunc(q.Tolerations, func(x resourcev1.DeviceToleration) bool { return resourceclaim.ToleratesTaint(x, t) }) {
			out = append(out, t)
		}
	}
	return out
}

// suits tells whether the selectors of the request and of its class want the device,
// and the node reaches it.
func (s *search) suits(q *request, d *device) (bool, error) {
	key := match{q, d}
	if ok, known := s.matches[key]; known {
		return ok, nil
	}
	ok, err := s.selected(q, d)
	if ok && d.perDevice {
		ok, err = reaches(s.node, d.NodeName, d.AllNodes, d.NodeSelector)
	}
	if err == nil {
		s.matches[key] = ok
	}
	return ok, err
}

func (s *search) selected(q *request, d *device) (bool, error) {
	for _, x := range []struct {
		of        string
		selectors []resourcev1.DeviceSelector
	}{{"class " + q.DeviceClassName, q.class.Spec.Selectors}, {q.what, q.Selectors}} {
		for i, sel := range x.selectors {
			if sel.CEL == nil {
				return false, fmt.Errorf("%s, selector #%d: CEL expression empty (unsupported selector type?)", x.of, i)
			}
			ok, err := s.selectors.matches(sel.CEL.Expression, d)
			if errors.As(err, new(*NotUnderstoodError)) {
				return false, err
			} else if err != nil {
				return false, fmt.Errorf("%s: selector #%d on device %s: CEL runtime error: %w", x.of, i, d.id, err)
			}
			if !ok {
				return false, nil
			}
		}
	}
	return true, nil
}

func (x *constraint) concerns(q *request) bool {
	return len(x.requests) == 0 || slices.ContainsFunc(q.names, func(n string) bool { return slices.Contains(x.requests, n) })
}

func (x *constraint) add(q *request, d *device) bool {
	if !x.concerns(q) {
		return true
	}
	v, ok := d.attribute(x.attribute)
	if !ok || len(x.values) > 0 && (v == nil || slices.Contains(x.values, v) == x.distinct) {
		return false
	}
	x.values = append(x.values, v)
	return true
}

func (x *constraint) remove(q *request) {
	if x.concerns(q) {
		x.values = x.values[:len(x.values)-1]
	}
}

// version is the value of an attribute that is no string, though it looks like one.
type version string

// attribute is the value of one, by its full name.
func (d *device) attribute(name string) (any, bool) {
	a, ok := d.Attributes[resourcev1.QualifiedName(name)]
	if domain, short, _ := strings.Cut(name, "/"); !ok && domain == d.id.driver {
		a, ok = d.Attributes[resourcev1.QualifiedName(short)]
	}
	return single(a), ok
}

// single is the value of an attribute that has one; nil for lists, which the scheduler
// does not compare.
func single(a resourcev1.DeviceAttribute) any {
	switch {
	case a.StringValue != nil:
		return *a.StringValue
	case a.IntValue != nil:
		return *a.IntValue
	case a.BoolValue != nil:
		return *a.BoolValue
	case a.VersionValue != nil:
		return version(*a.VersionValue)
	}
	return nil
}
