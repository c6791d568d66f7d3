package dra

import (
	"fmt"

	"gopkg.in/inf.v0"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// capacity is what is consumed of a device that several claims may have.
type capacity map[resourcev1.QualifiedName]resource.Quantity

func (c capacity) add(more capacity) {
	for name, q := range more {
		sum := c[name]
		sum.Add(q)
		c[name] = sum
	}
}

// consumption is what a request would consume of the device, by the device's policies.
// It is false for what the device does not offer.
func consumption(d *device, wanted *resourcev1.CapacityRequirements) (capacity, bool, error) {
	var requests map[resourcev1.QualifiedName]resource.Quantity
	if wanted != nil {
		requests = wanted.Requests
	}
	for name := range requests {
		if _, ok := d.Capacity[name]; !ok {
			return nil, false, nil
		}
	}
	out, allowed := capacity{}, true
	for name, c := range d.Capacity {
		q, asked := requests[name]
		policy, ok := c.RequestPolicy, true
		switch {
		case !asked && policy != nil && policy.Default != nil:
			q = *policy.Default
		case !asked:
			q = c.Value
		case policy != nil && policy.ValidRange != nil:
			q, ok = inRange(q, policy.ValidRange)
		case policy != nil && len(policy.ValidValues) > 0:
			q, ok = atLeast(q, policy.ValidValues)
		}
		if q.Sign() < 0 {
			return nil, false, fmt.Errorf("capacity %q: capacity value is negative", name)
		}
		out[name], allowed = q, allowed && ok
	}
	return out, allowed, nil
}

// offers reports whether a device has the wanted capacity in all. Admin access asks for no more.
func offers(d *device, wanted *resourcev1.CapacityRequirements) bool {
	if wanted == nil {
		return true
	}
	for name, q := range wanted.Requests {
		if c, ok := d.Capacity[name]; !ok || q.Cmp(c.Value) > 0 {
			return false
		}
	}
	return true
}

// inRange is the smallest quantity of the range that is enough.
func inRange(q resource.Quantity, r *resourcev1.CapacityRequestPolicyRange) (resource.Quantity, bool) {
	if r.Min != nil {
		if q.Cmp(*r.Min) < 0 {
			q = *r.Min
		} else if r.Step != nil && r.Step.Sign() > 0 {
			low, step := dec(*r.Min), dec(*r.Step)
			steps := new(inf.Dec).QuoRound(new(inf.Dec).Sub(dec(q), low), step, 0, inf.RoundCeil)
			q = *resource.NewDecimalQuantity(*low.Add(low, steps.Mul(steps, step)), r.Step.Format)
		}
	}
	return q, r.Max == nil || q.Cmp(*r.Max) <= 0
}

func dec(q resource.Quantity) *inf.Dec { return new(inf.Dec).Set(q.AsDec()) }

// atLeast is the first of the values, which rise, that is enough.
func atLeast(q resource.Quantity, values []resource.Quantity) (resource.Quantity, bool) {
	for _, v := range values {
		if q.Cmp(v) <= 0 {
			return v, true
		}
	}
	return q, false
}
