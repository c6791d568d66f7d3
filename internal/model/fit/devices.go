package fit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/dynamic-resource-allocation/resourceclaim"
	"k8s.io/utils/ptr"

	"github.com/ktriage/ktriage/internal/model/fit/dra"
)

// devices are those of the cluster, the classes of them, and what is allocated.
type devices struct {
	slices []*resourcev1.ResourceSlice
	claims []*resourcev1.ResourceClaim
	byName map[string]*resourcev1.DeviceClass
	// standFor are the classes whose devices stand for an extended resource.
	standFor map[v1.ResourceName]*resourcev1.DeviceClass
	// inventory is made when the first claim asks for devices.
	inventory func() *dra.Inventory
	steps     atomic.Int64 // that were taken to allocate devices
}

// There can be more ways to allocate devices than anybody can wait for. The scheduler
// gives up on a node after 10 seconds, and on the pod for then. The model counts steps,
// that what it says does not depend on how busy the machine is. They are so many that
// in practice an allocation which ends at all ends before that.
const (
	maxSteps    = 20_000    // for one pod on one node
	maxAllSteps = 2_000_000 // of one model
)

func newDevices(c *Cluster) *devices {
	d := &devices{slices: c.ResourceSlices, claims: c.ResourceClaims, byName: map[string]*resourcev1.DeviceClass{}, standFor: map[v1.ResourceName]*resourcev1.DeviceClass{}}
	classes, rules := c.DeviceClasses, c.DeviceTaintRules
	d.inventory = sync.OnceValue(func() *dra.Inventory { return dra.New(dra.WithRules(d.slices, rules), classes, d.claims) })
	for _, x := range classes {
		d.byName[x.Name] = x
		d.standFor[v1.ResourceName(resourcev1.ResourceDeviceClassPrefix+x.Name)] = x
		if n := x.Spec.ExtendedResourceName; n != nil {
			// Of several classes for one resource the newest counts, or else the first by name.
			old := d.standFor[v1.ResourceName(*n)]
			if old == nil || old.CreationTimestamp.Before(&x.CreationTimestamp) || old.CreationTimestamp.Equal(&x.CreationTimestamp) && x.Name < old.Name {
				d.standFor[v1.ResourceName(*n)] = x
			}
		}
	}
	return d
}

// podClaims are the resource claims of the pod.
type podClaims struct {
	allocated []allocatedClaim
	toBe      []*resourcev1.ResourceClaim
	// special is the claim that stands for extended resources, made for each node.
	special *resourcev1.ResourceClaim
	// allocate: there is what it takes to look for devices.
	allocate bool
}

type allocatedClaim struct {
	claim    *resourcev1.ResourceClaim
	selector *nodeaffinity.NodeSelector
	failed   string
	// wantsFeature: the kubelet has to know of devices that need nothing done there.
	wantsFeature bool
}

// optionalNodeOperations is the feature that such a kubelet declares.
const optionalNodeOperations = "DRAOptionalNodeOperations"

func (c *cycle) deviceClass(name v1.ResourceName) *resourcev1.DeviceClass {
	if c.off[pDynamicResources] && c.profile.Disabled[DynamicResources] {
		return nil
	}
	return c.m.devices.standFor[name]
}

// resourceClaims looks up the claims of the pod.
func (c *cycle) resourceClaims() {
	if c.off[pDynamicResources] {
		return
	}
	standIn := false
	for _, name := range c.scalars {
		if c.requests.scalar[name] == 0 || !deviceResource(name) {
			continue
		}
		if c.needs(pDynamicResources, DeviceClasses) && c.m.devices.standFor[name] != nil {
			standIn = true
		}
	}
	if len(c.pod.Spec.ResourceClaims) == 0 && !standIn {
		c.off[pDynamicResources] = true
		return
	}
	if !c.needs(pDynamicResources, ResourceClaims) {
		c.off[pDynamicResources] = true
		return
	}
	block := func(reason, detail string, claim *Ref) {
		c.block(pDynamicResources, Failure{Reason: reason, Detail: detail, Claim: claim})
	}
	hold := func(reason, detail string, claim *Ref) {
		c.held = true
		block(reason, detail, claim)
	}
	for i := range c.pod.Spec.ResourceClaims {
		pc := &c.pod.Spec.ResourceClaims[i]
		name, own, err := resourceclaim.Name(c.pod, pc)
		switch {
		case err != nil:
			hold(err.Error(), fmt.Sprintf("the resource claim %s of the pod has not been created yet", pc.Name), &Ref{Kind: ResourceClaims, Namespace: c.pod.Namespace, Name: pc.Name})
			continue
		case name == nil:
			continue
		}
		ref := &Ref{Kind: ResourceClaims, Namespace: c.pod.Namespace, Name: *name}
		claim := c.m.resourceClaims[c.pod.Namespace+"/"+*name]
		if claim == nil {
			hold(fmt.Sprintf("could not find ResourceClaim \"%s/%s\"", c.pod.Namespace, *name), fmt.Sprintf("resource claim %s does not exist", *name), ref)
			continue
		}
		if claim.DeletionTimestamp != nil {
			hold(fmt.Sprintf("resourceclaim %q is being deleted", claim.Name), fmt.Sprintf("resource claim %s is being deleted", claim.Name), ref)
			continue
		}
		if own {
			if err := resourceclaim.IsForPod(c.pod, claim, false); err != nil {
				hold(err.Error(), fmt.Sprintf("resource claim %s has the expected name but is not owned by the pod", claim.Name), ref)
				continue
			}
		}
		c.resourceClaim(claim, ref, block)
	}
	if standIn {
		c.specialClaim()
	}
	if len(c.claims.toBe) > 0 || c.claims.special != nil {
		c.wantsDevices()
	}
	if len(c.claims.allocated)+len(c.claims.toBe) == 0 && c.claims.special == nil {
		c.off[pDynamicResources] = true
	}
}

func (c *cycle) resourceClaim(claim *resourcev1.ResourceClaim, ref *Ref, block func(reason, detail string, claim *Ref)) {
	if a := claim.Status.Allocation; a != nil {
		x := allocatedClaim{claim: claim, failed: c.notReady(claim),
			wantsFeature: slices.ContainsFunc(a.Devices.Results, func(r resourcev1.DeviceRequestAllocationResult) bool { return len(r.SkipNodeOperations) > 0 })}
		if a.NodeSelector != nil {
			s, err := nodeaffinity.NewNodeSelector(a.NodeSelector)
			if err != nil {
				c.failing = fmt.Sprintf("running PreFilter plugin %q: %v", DynamicResources, err)
				return
			}
			x.selector = s
		}
		c.claims.allocated = append(c.claims.allocated, x)
		return
	}
	class := func(name, request string) bool {
		if !c.needs(pDynamicResources, DeviceClasses) {
			return false
		}
		if c.m.devices.byName[name] != nil {
			return true
		}
		block(fmt.Sprintf("request %s: device class %s does not exist", request, name),
			fmt.Sprintf("device class %s in request %s of resource claim %s does not exist", name, request, claim.Name), ref)
		return false
	}
	ok := true
	for i := range claim.Spec.Devices.Requests {
		q := &claim.Spec.Devices.Requests[i]
		if q.Exactly != nil {
			ok = class(q.Exactly.DeviceClassName, q.Name) && ok
		}
		for j := range q.FirstAvailable {
			ok = class(q.FirstAvailable[j].DeviceClassName, q.Name+"/"+q.FirstAvailable[j].Name) && ok
		}
	}
	if ok {
		c.claims.toBe = append(c.claims.toBe, claim)
	}
}

// bindingTimeout is how long devices may take to get ready after they were allocated.
// Source: k8s.io/kube-scheduler, config/v1, DynamicResourcesBindingTimeoutDefault.
const bindingTimeout = 10 * time.Minute

// notReady says why an allocated claim is of no use to the pod: one of its devices
// has failed to get ready, or has not got so in time.
func (c *cycle) notReady(claim *resourcev1.ResourceClaim) string {
	limit := cmp.Or(c.profile.BindingTimeout, bindingTimeout)
	for i := range claim.Status.Allocation.Devices.Results {
		x := &claim.Status.Allocation.Devices.Results[i]
		if len(x.BindingConditions) == 0 {
			continue
		}
		name := fmt.Sprintf("device %s/%s/%s", x.Driver, x.Pool, x.Device)
		var conditions []metav1.Condition
		for j := range claim.Status.Devices {
			d := &claim.Status.Devices[j]
			if d.Driver == x.Driver && d.Pool == x.Pool && d.Device == x.Device && ptr.Deref((*string)(d.ShareID), "") == ptr.Deref((*string)(x.ShareID), "") {
				conditions = d.Conditions
			}
		}
		for _, cond := range x.BindingFailureConditions {
			if meta.IsStatusConditionTrue(conditions, cond) {
				return name + " reports " + cond
			}
		}
		for _, cond := range x.BindingConditions {
			if meta.IsStatusConditionTrue(conditions, cond) {
				continue
			}
			// The scheduler looks no further than the first device that is not ready.
			if at := claim.Status.Allocation.AllocationTimestamp; at != nil && !c.m.cluster.Now.IsZero() && at.Add(limit).Before(c.m.cluster.Now) {
				return fmt.Sprintf("%s has not reported %s within %s", name, cond, limit)
			}
			return ""
		}
	}
	return ""
}

// specialClaim finds or makes the claim for extended resources that devices stand for.
func (c *cycle) specialClaim() {
	for _, x := range c.m.devices.claims {
		if x.Annotations[resourcev1.ExtendedResourceClaimAnnotation] == "true" && metav1.IsControlledBy(x, c.pod) {
			c.claims.special = x
			return
		}
	}
	c.claims.special = &resourcev1.ResourceClaim{ObjectMeta: metav1.ObjectMeta{Namespace: c.pod.Namespace, Name: "<extended-resources>",
		UID: "extended-resources", Annotations: map[string]string{resourcev1.ExtendedResourceClaimAnnotation: "true"}}}
}

func (c *cycle) wantsDevices() {
	if !c.needs(pDynamicResources, ResourceSlices, DeviceClasses) {
		return
	}
	if _, unread := c.m.unread(DeviceTaintRules); unread { // few clusters have any, so the verdict stands without them
		c.notModelled = append(c.notModelled, "taints that DeviceTaintRules put on devices")
	}
	c.claims.allocate = true
}

// dynamicResources tells whether the node has the devices of the pod's claims. The
// scheduler tries to allocate before it looks where the allocated ones are.
func (c *cycle) dynamicResources(n *nodeInfo, r *result) {
	special, ok := c.specialFor(n, r)
	if !ok {
		return
	}
	claims := c.claims.toBe
	if special != nil {
		claims = append(slices.Clone(claims), special)
	}
	if c.claims.allocate && len(claims) > 0 {
		c.allocate(n, claims, r)
	}
	for i := range c.claims.allocated {
		x := &c.claims.allocated[i]
		why := ""
		switch {
		case x.selector != nil && !x.selector.Match(n.node):
			why = fmt.Sprintf("resource claim %s is allocated to devices that the node does not reach: they are at %s", x.claim.Name, NodeSelectorText(x.claim.Status.Allocation.NodeSelector))
		case x.wantsFeature && !slices.Contains(n.node.Status.DeclaredFeatures, optionalNodeOperations):
			why = fmt.Sprintf("resource claim %s is allocated to devices for which the kubelet has to declare %s, and it does not", x.claim.Name, optionalNodeOperations)
		case x.failed != "":
			why = fmt.Sprintf("resource claim %s is allocated and %s", x.claim.Name, x.failed)
		default:
			continue
		}
		r.hit(pDynamicResources, 1, i, 2)
		if r.full {
			r.fail(Failure{Plugin: DynamicResources, Reason: "resourceclaim not available on the node", Detail: why,
				Claim: &Ref{Kind: ResourceClaims, Namespace: x.claim.Namespace, Name: x.claim.Name}})
		}
	}
}

func (c *cycle) allocate(n *nodeInfo, claims []*resourcev1.ResourceClaim, r *result) {
	left := maxSteps
	found, err := c.m.devices.inventory().Allocate(n.node, claims, func() bool {
		left--
		return left >= 0 && c.m.devices.steps.Add(1) <= maxAllSteps
	})
	reason := "cannot allocate all claims"
	switch {
	case errors.Is(err, dra.ErrTooManyWays), errors.Is(err, dra.ErrSharedCapacity), errors.As(err, new(*dra.NotUnderstoodError)):
		if len(r.hits) == 0 {
			c.gaveUp = fmt.Sprintf("whether node %s has a matching set of devices for %s: %v", n.node.Name, claimText(claims), err)
		}
		return
	case errors.Is(err, dra.ErrInvalidPool):
		reason = err.Error()
	case err != nil:
		r.error(DynamicResources, err.Error())
		return
	case found:
		return
	}
	taints := c.deviceTaints(n, claims)
	r.hit(pDynamicResources, 0, c.text(reason+fmt.Sprint(taints)), 1)
	if r.full {
		r.fail(Failure{Plugin: DynamicResources, Reason: reason, Detail: lackOfDevices(claims, taints), DeviceTaints: taints,
			Claim: &Ref{Kind: ResourceClaims, Namespace: claims[0].Namespace, Name: claims[0].Name}})
	}
}

func claimText(claims []*resourcev1.ResourceClaim) string {
	var parts []string
	for _, c := range claims {
		for i := range c.Spec.Devices.Requests {
			q := &c.Spec.Devices.Requests[i]
			switch {
			case q.Exactly != nil && q.Exactly.AllocationMode == resourcev1.DeviceAllocationModeAll:
				parts = append(parts, "all of class "+q.Exactly.DeviceClassName)
			case q.Exactly != nil:
				parts = append(parts, fmt.Sprintf("%d of class %s", max(1, q.Exactly.Count), q.Exactly.DeviceClassName))
			default:
				var or []string
				for j := range q.FirstAvailable {
					or = append(or, fmt.Sprintf("%d of class %s", max(1, q.FirstAvailable[j].Count), q.FirstAvailable[j].DeviceClassName))
				}
				parts = append(parts, strings.Join(or, " or "))
			}
		}
	}
	return strings.Join(parts, ", ")
}

// specialFor makes the claim for the extended resources that devices have to stand
// for on this node; where a device plugin has them, NodeResourcesFit counts them.
func (c *cycle) specialFor(n *nodeInfo, r *result) (*resourcev1.ResourceClaim, bool) {
	if c.claims.special == nil {
		return nil, true
	}
	refuse := func(reason, detail string) (*resourcev1.ResourceClaim, bool) {
		r.hit(pDynamicResources, 2, c.text(reason+detail), 1)
		if r.full {
			r.fail(Failure{Plugin: DynamicResources, Reason: reason, Detail: detail})
		}
		return nil, false
	}
	if c.claims.special.Spec.Devices.Requests != nil {
		return refuse("cannot schedule extended resource claim", fmt.Sprintf("resource claim %s of an earlier attempt has to be deleted first", c.claims.special.Name))
	}
	wanted := map[v1.ResourceName]*resourcev1.DeviceClass{}
	for _, name := range c.scalars {
		if c.requests.scalar[name] == 0 || !deviceResource(name) {
			continue
		}
		have, has := n.allocatable.scalar[name]
		class := c.m.devices.standFor[name]
		switch {
		case class != nil && have == 0:
			wanted[name] = class
		case !has:
			return refuse("cannot fit resource", fmt.Sprintf("neither a device plugin nor a device class has %s for the node", name))
		}
	}
	if len(wanted) == 0 {
		return nil, true
	}
	s := c.claims.special.DeepCopy()
	s.Spec.Devices.Requests = extendedRequests(c.pod, wanted)
	return s, true
}

// extendedRequests are the requests for devices that stand for extended resources.
// An init container that ends uses again what the containers after it will have.
func extendedRequests(pod *v1.Pod, wanted map[v1.ResourceName]*resourcev1.DeviceClass) []resourcev1.DeviceRequest {
	containers := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	names := make([]v1.ResourceName, 0, len(wanted))
	for name := range wanted {
		names = append(names, name)
	}
	slices.Sort(names)
	var out []resourcev1.DeviceRequest
	for _, name := range names {
		request := func(i int, again int64) *resourcev1.DeviceRequest {
			q, ok := containers[i].Resources.Requests[name]
			count, whole := q.AsInt64()
			if !ok || !whole || count <= again {
				return nil
			}
			var keys []string
			for k := range containers[i].Resources.Requests {
				keys = append(keys, string(k))
			}
			slices.Sort(keys)
			return &resourcev1.DeviceRequest{Name: fmt.Sprintf("container-%d-request-%d", i, slices.Index(keys, string(name))),
				Exactly: &resourcev1.ExactDeviceRequest{DeviceClassName: wanted[name].Name, AllocationMode: resourcev1.DeviceAllocationModeExactCount, Count: count - again}}
		}
		ends := func(i int) bool {
			p := containers[i].RestartPolicy
			return i < len(pod.Spec.InitContainers) && (p == nil || *p != v1.ContainerRestartPolicyAlways)
		}
		counts := make([]int64, len(containers))
		for i := range containers {
			if ends(i) {
				continue
			}
			if q := request(i, 0); q != nil {
				counts[i] = q.Exactly.Count
				out = append(out, *q)
			}
		}
		var most *resourcev1.DeviceRequest
		for i := range containers {
			if !ends(i) {
				continue
			}
			var again int64
			for _, x := range counts[i:] {
				again += x
			}
			if q := request(i, again); q != nil && (most == nil || q.Exactly.Count > most.Exactly.Count) {
				most = q
			}
		}
		if most != nil {
			out = append(out, *most)
		}
	}
	slices.SortFunc(out, func(a, b resourcev1.DeviceRequest) int { return strings.Compare(a.Name, b.Name) })
	return out
}
