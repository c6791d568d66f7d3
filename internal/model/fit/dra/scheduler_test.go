//go:build !nooracle

package dra

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	draapi "k8s.io/dynamic-resource-allocation/api"
	"k8s.io/dynamic-resource-allocation/cel"
	"k8s.io/dynamic-resource-allocation/structured"
	"k8s.io/klog/v2"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

type lister []*resourcev1.DeviceClass

func (l lister) List() ([]*resourcev1.DeviceClass, error) { return l, nil }

func (l lister) Get(name string) (*resourcev1.DeviceClass, error) {
	for _, c := range l {
		if c.Name == name {
			return c, nil
		}
	}
	return nil, apierrors.NewNotFound(resourcev1.Resource("deviceclass"), name)
}

var cache = cel.NewCache(100, cel.Features{EnableConsumableCapacity: true})

// scheduler asks the allocator that the scheduler has.
func (w *world) scheduler() (bool, error) {
	state := structured.AllocatedState{AllocatedDevices: sets.New[structured.DeviceID](), AllocatedSharedDeviceIDs: sets.New[structured.DeviceID](), AggregatedCapacity: structured.NewConsumedCapacityCollection()}
	for _, c := range w.Claims {
		x := c.Status.Allocation.Devices.Results[0]
		id := structured.MakeDeviceID(x.Driver, x.Pool, x.Device)
		switch {
		case x.AdminAccess != nil:
		case x.ShareID == nil:
			state.AllocatedDevices.Insert(id)
		default:
			state.AllocatedSharedDeviceIDs.Insert(id)
			if x.ConsumedCapacity != nil {
				state.AggregatedCapacity.Insert(structured.NewDeviceConsumedCapacity(id, x.ConsumedCapacity))
			}
		}
	}
	ctx := klog.NewContext(context.Background(), logr.Discard())
	features := structured.Features{AdminAccess: true, PrioritizedList: true, PartitionableDevices: true, DeviceTaints: true,
		DeviceBindingAndStatus: true, ConsumableCapacity: true, FractionalCapacityRange: true}
	var converted []*draapi.ResourceSlice
	for _, slice := range w.Slices {
		out := new(draapi.ResourceSlice)
		if err := draapi.Convert_v1_ResourceSlice_To_api_ResourceSlice(slice, out, nil); err != nil {
			return false, err
		}
		converted = append(converted, out)
	}
	a, err := structured.NewAllocator(ctx, features, state, lister(w.Classes), converted, cache)
	if err != nil {
		return false, err
	}
	results, err := a.Allocate(ctx, w.Node, w.Wanted)
	if errors.Is(err, structured.ErrFailedAllocationOnNode) {
		err = ErrInvalidPool
	}
	return err == nil && len(results) == len(w.Wanted), err
}

func outcome(ok bool, err error) string {
	switch {
	case errors.Is(err, ErrInvalidPool):
		return "not, and a pool is invalid"
	case err != nil:
		return "error"
	case ok:
		return "allocated"
	}
	return "not allocated"
}

// TestAsTheScheduler holds what is said of random nodes, devices and claims against what
// the scheduler's own allocator does.
func TestAsTheScheduler(t *testing.T) {
	tier.Need(t, tier.Oracle)
	seen := map[string]int{}
	for seed := range uint64(10_000) {
		w := newWorld(seed)
		ok, err := w.scheduler()
		want := outcome(ok, err)
		seen[want]++
		steps := 0
		got, gotErr := New(w.Slices, w.Classes, w.Claims).Allocate(w.Node, w.Wanted, func() bool { steps++; return steps < 1_000_000 })
		if outcome(got, gotErr) != want {
			b, _ := json.Marshal(w)
			t.Fatalf("seed %d: %s (%v), the scheduler: %s (%v)\n%s", seed, outcome(got, gotErr), gotErr, want, err, b)
		}
	}
	t.Log(seen)
	for _, of := range []string{"allocated", "not allocated", "error", "not, and a pool is invalid"} {
		if seen[of] < 100 {
			t.Errorf("%q was the outcome %d times", of, seen[of])
		}
	}
}

// A claim can have 32 devices, so that of alternatives one may be too many.
func TestMostDevicesOfAClaim(t *testing.T) {
	tier.Need(t, tier.Oracle)
	for second, want := range map[string]string{`true`: "allocated", `device.driver == "none"`: "not allocated"} {
		w := &world{Node: &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, Classes: []*resourcev1.DeviceClass{{ObjectMeta: metav1.ObjectMeta{Name: "any"}}}}
		s := &resourcev1.ResourceSlice{Spec: resourcev1.ResourceSliceSpec{Driver: "gpu.example", AllNodes: ptr(true), Pool: resourcev1.ResourcePool{ResourceSliceCount: 1}}}
		for i := range 40 {
			s.Spec.Devices = append(s.Spec.Devices, resourcev1.Device{Name: fmt.Sprint("gpu-", i)})
		}
		w.Slices = []*resourcev1.ResourceSlice{s}
		c := &resourcev1.ResourceClaim{}
		c.Spec.Devices.Requests = []resourcev1.DeviceRequest{
			{Name: "a", FirstAvailable: []resourcev1.DeviceSubRequest{{Name: "many", DeviceClassName: "any", AllocationMode: resourcev1.DeviceAllocationModeExactCount, Count: 20},
				{Name: "few", DeviceClassName: "any", AllocationMode: resourcev1.DeviceAllocationModeExactCount, Count: 5, Selectors: []resourcev1.DeviceSelector{{CEL: &resourcev1.CELDeviceSelector{Expression: second}}}}}},
			{Name: "b", Exactly: &resourcev1.ExactDeviceRequest{DeviceClassName: "any", AllocationMode: resourcev1.DeviceAllocationModeExactCount, Count: 20}}}
		w.Wanted = []*resourcev1.ResourceClaim{c}
		got := outcome(New(w.Slices, w.Classes, nil).Allocate(w.Node, w.Wanted, func() bool { return true }))
		if scheduler := outcome(w.scheduler()); got != want || scheduler != want {
			t.Errorf("%s: %s, the scheduler: %s", second, got, scheduler)
		}
	}
}
