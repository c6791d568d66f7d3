package dra

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// expressions are selectors that real drivers' classes and claims have, and some that
// fail.
var expressions = []string{
	`device.driver == "gpu.example"`,
	`device.driver == "gpu.example" && device.attributes["gpu.example"].size == "big"`,
	`device.attributes["gpu.example"].size in ["big", "small"]`,
	`"size" in device.attributes["gpu.example"] && device.attributes["gpu.example"].size.startsWith("b")`,
	`has(device.attributes["gpu.example"].numa) && device.attributes["gpu.example"].numa == 1`,
	`"other.example" in device.attributes`,
	`!("nothing" in device.attributes["nobody.example"])`,
	`device.attributes["other.example"].size == "big"`,
	`device.attributes["gpu.example"].driverVersion.compareTo(semver("1.2.0")) >= 0`,
	`device.attributes["gpu.example"].driverVersion.isLessThan(semver("2.0.0")) && device.attributes["gpu.example"].driverVersion.major() == 1`,
	`device.capacity["gpu.example"].memory.compareTo(quantity("20Gi")) >= 0`,
	`device.capacity["gpu.example"].memory.isGreaterThan(quantity("5Gi").add(quantity("5Gi")).sub(1))`,
	`quantity("1Gi").asInteger() == 1073741824 && quantity("1500m").isInteger() == false && sign(quantity("-3")) == -1 && quantity("50k").asApproximateFloat() == 50000.0`,
	`isQuantity("10Gi") && !isQuantity("Mi") && isSemver("1.0.0") && !isSemver("v1") && semver("1.2.3").minor() == 2 && semver("1.2.3").patch() == 3 && semver("1.2.3").isGreaterThan(semver("1.2.2"))`,
	`cel.bind(gpu, device.attributes["gpu.example"], gpu.shiny && gpu.numa < 1)`,
	`device.attributes["gpu.example"].shiny`,
	`device.attributes["gpu.example"].size`,
	`device.allowMultipleAllocations`,
	`sets.contains(["big"], ["big"]) && [1, 2].exists(i, i == device.attributes["gpu.example"].numa)`,
	`device.attributes["gpu.example"].?size.orValue("none") != "big"`,
	`device.capacity["gpu.example"].nothing.isInteger()`,
	`sign(quantity("x")) == 0`,
}

// A world is one node, and all that allocation depends on.
type world struct {
	Node    *v1.Node
	Slices  []*resourcev1.ResourceSlice
	Classes []*resourcev1.DeviceClass
	Claims  []*resourcev1.ResourceClaim // that have devices
	Wanted  []*resourcev1.ResourceClaim
}

type maker struct{ *rand.Rand }

func (m maker) chance(percent int) bool { return m.IntN(100) < percent }

func one[T any](m maker, of ...T) T { return of[m.IntN(len(of))] }

func ptr[T any](v T) *T { return &v }

func (m maker) device(name string, sets []resourcev1.CounterSet) resourcev1.Device {
	d := resourcev1.Device{Name: name, Attributes: map[resourcev1.QualifiedName]resourcev1.DeviceAttribute{
		one[resourcev1.QualifiedName](m, "size", "gpu.example/size"): {StringValue: ptr(one(m, "big", "small"))},
		"driverVersion": {VersionValue: ptr(one(m, "1.0.0", "1.2.3", "2.1.0"))}, "numa": {IntValue: ptr(m.Int64N(3))}, "shiny": {BoolValue: ptr(m.chance(50))}}}
	if m.chance(10) {
		delete(d.Attributes, "numa")
	}
	if m.chance(10) {
		d.Attributes["other.example/size"] = resourcev1.DeviceAttribute{StringValue: ptr("big")}
	}
	if m.chance(60) {
		c := resourcev1.DeviceCapacity{Value: resource.MustParse(one(m, "10Gi", "40Gi"))}
		if m.chance(60) {
			d.AllowMultipleAllocations = ptr(true)
			if m.chance(60) {
				c.RequestPolicy = &resourcev1.CapacityRequestPolicy{Default: ptr(resource.MustParse("2Gi"))}
				if m.chance(50) {
					c.RequestPolicy.ValidValues = []resource.Quantity{resource.MustParse("2Gi"), resource.MustParse("8Gi"), resource.MustParse("16Gi")}
				} else {
					c.RequestPolicy.ValidRange = &resourcev1.CapacityRequestPolicyRange{Min: ptr(resource.MustParse("1Gi"))}
					if m.chance(50) {
						c.RequestPolicy.ValidRange.Max = ptr(resource.MustParse("9Gi"))
					}
					if m.chance(50) {
						c.RequestPolicy.ValidRange.Step = ptr(resource.MustParse(one(m, "1Gi", "3Gi", "1500m")))
					}
				}
			}
		}
		d.Capacity = map[resourcev1.QualifiedName]resourcev1.DeviceCapacity{"memory": c}
	}
	if m.chance(15) {
		d.Taints = []resourcev1.DeviceTaint{{Key: "broken", Value: one(m, "", "yes"), Effect: one(m, resourcev1.DeviceTaintEffectNoSchedule, resourcev1.DeviceTaintEffectNoExecute, resourcev1.DeviceTaintEffectNone)}}
	}
	if m.chance(10) {
		d.BindingConditions = []string{"Attached"}
	}
	for _, s := range sets {
		if m.chance(60) {
			d.ConsumesCounters = append(d.ConsumesCounters, resourcev1.DeviceCounterConsumption{CounterSet: s.Name, Counters: map[string]resourcev1.CounterRequirement{"slots": {Value: resource.NewQuantity(1+m.Int64N(3), resource.DecimalSI)}}})
		}
	}
	if len(d.ConsumesCounters) > 0 && m.chance(3) {
		d.ConsumesCounters[0].CounterSet = "missing"
	}
	if len(d.ConsumesCounters) > 0 && m.chance(2) {
		d.ConsumesCounters[0].CompatibilityGroups = []string{"x"}
	}
	return d
}

func (m maker) where(name **string, all **bool, selector **v1.NodeSelector) {
	switch m.IntN(6) {
	case 0, 1:
		*name = ptr("a")
	case 2:
		*name = ptr("b")
	case 3:
		*all = ptr(true)
	default:
		*selector = &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{{MatchExpressions: []v1.NodeSelectorRequirement{{Key: "zone", Operator: v1.NodeSelectorOpIn, Values: []string{one(m, "1", "1", "2")}}}}}}
	}
}

func (m maker) pool(w *world, driver, name string) {
	n := 1 + m.IntN(2)
	var counters []resourcev1.CounterSet
	if m.chance(40) {
		counters = []resourcev1.CounterSet{{Name: "card", Counters: map[string]resourcev1.Counter{"slots": {Value: *resource.NewQuantity(1+m.Int64N(6), resource.DecimalSI)}}}}
	}
	var out []*resourcev1.ResourceSlice
	for i := range n {
		s := &resourcev1.ResourceSlice{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("%s-%s-%d", driver, name, i)}, Spec: resourcev1.ResourceSliceSpec{Driver: driver}}
		if m.chance(20) {
			s.Spec.PerDeviceNodeSelection = ptr(true)
		} else {
			m.where(&s.Spec.NodeName, &s.Spec.AllNodes, &s.Spec.NodeSelector)
		}
		for j := range 1 + m.IntN(3) {
			d := m.device(fmt.Sprintf("gpu-%d", j+i*3), counters)
			if m.chance(2) {
				d.Name = "gpu-0"
			}
			if s.Spec.PerDeviceNodeSelection != nil {
				m.where(&d.NodeName, &d.AllNodes, &d.NodeSelector)
			}
			s.Spec.Devices = append(s.Spec.Devices, d)
		}
		out = append(out, s)
	}
	if counters != nil {
		s := &resourcev1.ResourceSlice{ObjectMeta: metav1.ObjectMeta{Name: driver + name + "-counters"}, Spec: resourcev1.ResourceSliceSpec{Driver: driver, SharedCounters: counters}}
		m.where(&s.Spec.NodeName, &s.Spec.AllNodes, &s.Spec.NodeSelector)
		out = append(out, s)
	}
	for _, s := range out {
		s.Spec.Pool = resourcev1.ResourcePool{Name: name, Generation: 2, ResourceSliceCount: int64(len(out))}
		if m.chance(3) {
			s.Spec.Pool.Generation += one[int64](m, -1, 1)
		}
		if m.chance(97) {
			w.Slices = append(w.Slices, s)
		}
		for i := range s.Spec.Devices {
			if d := &s.Spec.Devices[i]; m.chance(20) {
				m.allocated(w, s, d)
			}
		}
	}
}

func (m maker) allocated(w *world, s *resourcev1.ResourceSlice, d *resourcev1.Device) {
	x := resourcev1.DeviceRequestAllocationResult{Request: "r", Driver: s.Spec.Driver, Pool: s.Spec.Pool.Name, Device: d.Name}
	switch {
	case m.chance(10):
		x.AdminAccess = ptr(true)
	case d.AllowMultipleAllocations != nil:
		x.ShareID = ptr(types.UID(fmt.Sprint(len(w.Claims))))
		if m.chance(80) {
			x.ConsumedCapacity = map[resourcev1.QualifiedName]resource.Quantity{"memory": resource.MustParse("2Gi")}
		}
	}
	w.Claims = append(w.Claims, &resourcev1.ResourceClaim{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("has-", len(w.Claims))},
		Status: resourcev1.ResourceClaimStatus{Allocation: &resourcev1.AllocationResult{Devices: resourcev1.DeviceAllocationResult{Results: []resourcev1.DeviceRequestAllocationResult{x}}}}})
}

func (m maker) selectors(percent int) []resourcev1.DeviceSelector {
	if !m.chance(percent) {
		return nil
	}
	return []resourcev1.DeviceSelector{{CEL: &resourcev1.CELDeviceSelector{Expression: one(m, expressions...)}}}
}

func (m maker) exactly() resourcev1.ExactDeviceRequest {
	q := resourcev1.ExactDeviceRequest{DeviceClassName: one(m, "any", "any", "gpu", "gpu", "gpu", "some"), Selectors: m.selectors(25), AllocationMode: resourcev1.DeviceAllocationModeExactCount, Count: 1 + m.Int64N(3)}
	if m.chance(15) {
		q.AllocationMode, q.Count = resourcev1.DeviceAllocationModeAll, 0
	}
	if m.chance(1) {
		q.Count = 40
	}
	if m.chance(10) {
		q.AdminAccess = ptr(true)
	}
	if m.chance(20) {
		q.Tolerations = []resourcev1.DeviceToleration{{Key: "broken", Operator: one(m, resourcev1.DeviceTolerationOpExists, resourcev1.DeviceTolerationOpEqual)}}
	}
	if m.chance(30) {
		q.Capacity = &resourcev1.CapacityRequirements{Requests: map[resourcev1.QualifiedName]resource.Quantity{
			one[resourcev1.QualifiedName](m, "memory", "memory", "memory", "bandwidth"): resource.MustParse(one(m, "1", "3Gi", "3500m", "7Gi", "12Gi", "20Gi"))}}
	}
	return q
}

func (m maker) claim(name string) *resourcev1.ResourceClaim {
	c := &resourcev1.ResourceClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: name}}
	of := &c.Spec.Devices
	for i := range 1 + m.IntN(2) {
		q := resourcev1.DeviceRequest{Name: fmt.Sprint("r", i)}
		if m.chance(30) {
			for j := range 1 + m.IntN(3) {
				x := m.exactly()
				q.FirstAvailable = append(q.FirstAvailable, resourcev1.DeviceSubRequest{Name: fmt.Sprint("s", j), DeviceClassName: x.DeviceClassName, Selectors: x.Selectors,
					AllocationMode: x.AllocationMode, Count: x.Count, Tolerations: x.Tolerations, Capacity: x.Capacity})
			}
		} else {
			q.Exactly = ptr(m.exactly())
		}
		of.Requests = append(of.Requests, q)
	}
	if m.chance(35) {
		name := ptr(one[resourcev1.FullyQualifiedName](m, "gpu.example/size", "gpu.example/numa", "gpu.example/driverVersion", "gpu.example/shiny"))
		x := resourcev1.DeviceConstraint{MatchAttribute: name}
		if m.chance(40) {
			x = resourcev1.DeviceConstraint{DistinctAttribute: name}
		}
		if m.chance(40) {
			x.Requests = []string{one(m, "r0", "r1", "r0/s0")}
		}
		of.Constraints = append(of.Constraints, x)
	}
	return c
}

func newWorld(seed uint64) *world {
	m := maker{rand.New(rand.NewPCG(seed, 1))}
	w := &world{Node: &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a", Labels: map[string]string{"zone": "1"}}}}
	for _, name := range []string{"any", "gpu", "some"} {
		c := &resourcev1.DeviceClass{ObjectMeta: metav1.ObjectMeta{Name: name}}
		switch name {
		case "gpu":
			c.Spec.Selectors = []resourcev1.DeviceSelector{{CEL: &resourcev1.CELDeviceSelector{Expression: expressions[0]}}}
		case "some":
			c.Spec.Selectors = m.selectors(100)
		}
		if m.chance(99) {
			w.Classes = append(w.Classes, c)
		}
	}
	for i := range 1 + m.IntN(3) {
		m.pool(w, one(m, "gpu.example", "gpu.example", "nic.example"), fmt.Sprint("p", i))
	}
	for i := range 1 + m.IntN(2) {
		w.Wanted = append(w.Wanted, m.claim(fmt.Sprint("c", i)))
	}
	return w
}

func TestSelectorThatIsNotUnderstood(t *testing.T) {
	w := newWorld(1)
	w.Classes = []*resourcev1.DeviceClass{{ObjectMeta: metav1.ObjectMeta{Name: "any"}}}
	w.Slices = []*resourcev1.ResourceSlice{{Spec: resourcev1.ResourceSliceSpec{Driver: "gpu.example", AllNodes: ptr(true), Pool: resourcev1.ResourcePool{ResourceSliceCount: 1}, Devices: []resourcev1.Device{{Name: "x"}}}}}
	w.Wanted = []*resourcev1.ResourceClaim{{Spec: resourcev1.ResourceClaimSpec{Devices: resourcev1.DeviceClaim{Requests: []resourcev1.DeviceRequest{{Name: "r", Exactly: &resourcev1.ExactDeviceRequest{DeviceClassName: "any",
		AllocationMode: resourcev1.DeviceAllocationModeExactCount, Count: 1, Selectors: []resourcev1.DeviceSelector{{CEL: &resourcev1.CELDeviceSelector{Expression: `isIP("::1")`}}}}}}}}}}
	_, err := New(w.Slices, w.Classes, nil).Allocate(w.Node, w.Wanted, func() bool { return true })
	if no := (*NotUnderstoodError)(nil); !errors.As(err, &no) || !strings.Contains(err.Error(), "isIP") {
		t.Errorf("got %v", err)
	}
}

func TestCounterFromAClaimIsUnknown(t *testing.T) {
	w := newWorld(1)
	fromClaim := map[string]resourcev1.CounterRequirement{"memory": {ValueFrom: &resourcev1.CounterValueFrom{CapacityName: "memory"}}}
	device := resourcev1.Device{Name: "x", ConsumesCounters: []resourcev1.DeviceCounterConsumption{{CounterSet: "card", Counters: fromClaim}}}
	slice := &resourcev1.ResourceSlice{Spec: resourcev1.ResourceSliceSpec{
		Driver: "gpu.example", AllNodes: new(true), Pool: resourcev1.ResourcePool{ResourceSliceCount: 1}, Devices: []resourcev1.Device{device},
	}}
	_, err := New([]*resourcev1.ResourceSlice{slice}, w.Classes, nil).Allocate(w.Node, w.Wanted, func() bool { return true })
	if !errors.Is(err, ErrSharedCapacity) {
		t.Errorf("got %v, want %v", err, ErrSharedCapacity)
	}
}

func TestStopsWhenTold(t *testing.T) {
	w := newWorld(2)
	if _, err := New(w.Slices, w.Classes, w.Claims).Allocate(w.Node, w.Wanted, func() bool { return false }); !errors.Is(err, ErrTooManyWays) {
		t.Errorf("got %v", err)
	}
}
