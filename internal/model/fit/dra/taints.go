package dra

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
)

// WithRules returns the slices as the scheduler sees them: each device also has the taints of the rules that select it.
// Source: k8s.io/dynamic-resource-allocation, resourceslice/tracker.
func WithRules(published []*resourcev1.ResourceSlice, rules []*resourcev1.DeviceTaintRule) []*resourcev1.ResourceSlice {
	if len(rules) == 0 {
		return published
	}
	out := slices.Clone(published)
	for i, s := range published {
		for _, rule := range rules {
			for j := range s.Spec.Devices {
				if !selects(rule, deviceID{poolID{s.Spec.Driver, s.Spec.Pool.Name}, s.Spec.Devices[j].Name}) {
					continue
				}
				if out[i] == s {
					out[i] = s.DeepCopy()
				}
				d := &out[i].Spec.Devices[j]
				d.Taints = append(d.Taints, rule.Spec.Taint)
			}
		}
	}
	return out
}

// selects reports whether a rule taints a device. A rule without a selector taints none, and one with an empty selector all.
func selects(rule *resourcev1.DeviceTaintRule, id deviceID) bool {
	allows := func(want *string, got string) bool { return want == nil || *want == got }
	s := rule.Spec.DeviceSelector
	return s != nil && allows(s.Driver, id.driver) && allows(s.Pool, id.pool) && allows(s.Device, id.device)
}

// A Taint is one that keeps a claim from a device.
type Taint struct {
	Key, Value string
	Effect     resourcev1.DeviceTaintEffect
	Driver     string // of the device
	Rule       string // the DeviceTaintRule that sets it; empty if the driver publishes it
}

func (t Taint) is(other resourcev1.DeviceTaint) bool {
	return t.Key == other.Key && t.Value == other.Value && t.Effect == other.Effect
}

// TaintsInTheWay explains why [Inventory.Allocate] found no devices. It allocates as if none were tainted, and returns the taints
// of those devices that the claims do not tolerate. There are none if the node would lack the devices anyway.
// The inventory must be of slices [WithRules].
func (v *Inventory) TaintsInTheWay(n *v1.Node, claims []*resourcev1.ResourceClaim, rules []*resourcev1.DeviceTaintRule, goOn func() bool) (out []Taint) {
	isTainted := func(s *resourcev1.ResourceSlice) bool {
		return slices.ContainsFunc(s.Spec.Devices, func(d resourcev1.Device) bool { return len(d.Taints) > 0 })
	}
	if !slices.ContainsFunc(v.onNode[n.Name], isTainted) && !slices.ContainsFunc(v.shared, isTainted) {
		return nil
	}
	s, err := v.newSearch(n, claims, goOn)
	if err != nil {
		return nil
	}
	s.overlooked = map[*device][]resourcev1.DeviceTaint{}
	if found, _ := s.from(0, 0); !found { // after an error, nothing is known about the taints
		return nil
	}
	for _, d := range s.devices {
		if len(s.taken[d.id])+len(s.sharing[d.id]) == 0 {
			continue
		}
		for _, taint := range s.overlooked[d] {
			for _, t := range sources(taint, d.id, rules) {
				if !slices.Contains(out, t) {
					out = append(out, t)
				}
			}
		}
	}
	return out
}

// sources returns a device's taint once for each rule that sets it, or else as the driver's.
func sources(taint resourcev1.DeviceTaint, id deviceID, rules []*resourcev1.DeviceTaintRule) (out []Taint) {
	t := Taint{Key: taint.Key, Value: taint.Value, Effect: taint.Effect, Driver: id.driver}
	for _, rule := range rules {
		if t.is(rule.Spec.Taint) && selects(rule, id) {
			out = append(out, t)
			out[len(out)-1].Rule = rule.Name
		}
	}
	if len(out) == 0 {
		return []Taint{t}
	}
	return out
}

// tolerates reports whether a request may have a device in spite of its taints.
func (s *search) tolerates(q *request, d *device) bool {
	taints := untolerated(q, d)
	if s.overlooked != nil {
		s.overlooked[d] = taints
		return true
	}
	return len(taints) == 0
}
