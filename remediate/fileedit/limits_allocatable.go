package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/shirou/gopsutil/v3/mem"
	corev1 "k8s.io/api/core/v1"
	podresource "k8s.io/component-helpers/resource"
	"k8s.io/utils/cpuset"

	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A reservation is what the kubelet subtracts from the capacity of a resource.
type reservation struct {
	fixed     float64
	threshold string
}

func (r reservation) allocatable(capacity float64) float64 {
	return capacity - r.fixed - amount(r.threshold, capacity)
}

func (k kubeletSetup) reservation(d txn.Direction, name corev1.ResourceName) reservation {
	kubeReserved := quantity(k.value(d, "kubeReserved."+string(name)))
	systemReserved := quantity(k.value(d, "systemReserved."+string(name)))
	r := reservation{fixed: kubeReserved + systemReserved}
	switch name {
	case corev1.ResourceMemory:
		r.threshold = k.threshold(d, evictionHard, memoryAvailable)
	case corev1.ResourceEphemeralStorage:
		r.threshold = k.threshold(d, evictionHard, nodefsAvailable)
	case corev1.ResourceCPU:
		if cpus, err := cpuset.Parse(k.value(d, "reservedSystemCPUs")); err == nil && !cpus.IsEmpty() {
			r.fixed = float64(cpus.Size())
		}
	}
	return r
}

func (r reservation) mayExceed(other reservation) bool {
	return r.fixed > other.fixed || (r.threshold != other.threshold && r.threshold != "")
}

func formatResource(name corev1.ResourceName, amount float64) string {
	if name == corev1.ResourceCPU {
		return fmt.Sprintf("%.0fm", 1000*amount)
	}
	return mebibytes(amount)
}

func (c *hazardCheck) allocatableLimits() (checks []limitCheck) {
	names := []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage}
	for _, name := range names {
		from := c.kubelet.reservation(!c.direction, name)
		to := c.kubelet.reservation(c.direction, name)
		if !to.mayExceed(from) {
			continue
		}
		checks = append(checks, limitCheck{"allocatable " + string(name), func(ctx context.Context) (string, error) {
			use, err := c.resourceUse(ctx, name, "")
			left := to.allocatable(use.capacity) - use.hugePages
			if err != nil || left >= min(use.requested, from.allocatable(use.capacity)-use.hugePages) {
				return "", err
			}
			return fmt.Sprintf("the reservations would leave %s and the node's pods request %s, "+
				"so the restarted kubelet would terminate some",
				formatResource(name, max(left, 0)), formatResource(name, use.requested)), nil
		}})
	}
	return checks
}

// workingSetMargin allows for what the containers' statistics leave out, such as sandboxes, and for ordinary growth
// (heuristic).
const workingSetMargin = 1.25

// workingSetLimit compares allocatable memory with use. The kubelet evicts by use, whatever the pods request.
func (c *hazardCheck) workingSetLimit() []limitCheck {
	from := c.kubelet.reservation(!c.direction, corev1.ResourceMemory)
	to := c.kubelet.reservation(c.direction, corev1.ResourceMemory)
	if !to.mayExceed(from) {
		return nil
	}
	return []limitCheck{{"allocatable memory", func(ctx context.Context) (string, error) {
		use, _ := c.resourceUse(ctx, corev1.ResourceMemory, "") // allocatableLimits reports the error
		if use.capacity == 0 {
			memory, err := mem.VirtualMemoryWithContext(ctx)
			if err != nil {
				return "", err
			}
			use.capacity = float64(memory.Total)
		}
		used, err := c.node.podsWorkingSet(ctx)
		left := to.allocatable(use.capacity)
		if left >= min(workingSetMargin*used, from.allocatable(use.capacity)) {
			return "", err
		}
		return fmt.Sprintf("the reservations would leave %s and the node's pods use %s, "+
			"so the kubelet could evict some; leave at least %s",
			mebibytes(max(left, 0)), mebibytes(used), mebibytes(workingSetMargin*used)), nil
	}}}
}

// podsWorkingSet returns the bytes that all running containers use. With an error, it is a lower bound.
func (n *Node) podsWorkingSet(ctx context.Context) (total float64, err error) {
	err = n.runtime(func(conn cri.Conn) error {
		sandboxes, err := conn.Pods(ctx)
		for _, sandbox := range sandboxes {
			for _, container := range sandbox.Containers {
				if container.Running {
					used, statsErr := conn.WorkingSet(ctx, container.ID)
					total = total + float64(used)
					err = cmp.Or(err, statsErr)
				}
			}
		}
		return err
	})
	return total, err
}

// requestLimits compares what a static pod newly requests with what is free. The kubelet evicts other pods to admit a
// static one.
func (m *manifestEdit) requestLimits(from, to *content.Pod) (checks []limitCheck) {
	before := requestsOf(from)
	after := requestsOf(to)
	for _, name := range slices.Sorted(maps.Keys(after)) {
		request := after[name]
		if request.Cmp(before[name]) <= 0 {
			continue
		}
		label := "the " + string(name) + " request"
		checks = append(checks, limitCheck{label, func(ctx context.Context) (string, error) {
			use, err := m.resourceUse(ctx, name, m.podName)
			free := use.allocatable - use.requested
			if err != nil || request.AsApproximateFloat64() <= free {
				return "", err
			}
			return fmt.Sprintf("it would be %s and the node has %s free, so the kubelet would evict other pods "+
				"(a limit without a request sets the request too)",
				&request, formatResource(name, max(free, 0))), nil
		}})
	}
	return checks
}

// requestsOf returns a manifest's requests, after each limit has become the default of its request.
func requestsOf(manifest *content.Pod) corev1.ResourceList {
	pod := manifest.DeepCopy()
	applyDefaults := func(resources *corev1.ResourceRequirements) {
		requests := corev1.ResourceList{}
		maps.Copy(requests, resources.Limits)
		maps.Copy(requests, resources.Requests)
		resources.Requests = requests
	}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			applyDefaults(&containers[i].Resources)
		}
	}
	if pod.Spec.Resources != nil {
		applyDefaults(pod.Spec.Resources)
	}
	return podresource.PodRequests(pod, podresource.PodResourcesOptions{})
}

// A resourceUse describes one resource of the node.
type resourceUse struct {
	capacity, allocatable float64
	hugePages             float64 // the part of the capacity of memory that pods cannot request as memory
	requested             float64 // by all pods but the edited one
}

// resourceUse leaves out the requests of the static pod editedPod, which may be "".
func (e *Edit) resourceUse(ctx context.Context, name corev1.ResourceName, editedPod string) (resourceUse, error) {
	var use resourceUse
	api := e.api(ctx)
	node, err := api.NodeObject(ctx)
	if err != nil {
		return use, err
	}
	pods, err := api.Pods(ctx)
	for _, pod := range pods {
		if !hasEnded(&pod) && pod.Name != editedPod+"-"+api.Node {
			request := podresource.PodRequests(&pod, podresource.PodResourcesOptions{})[name]
			use.requested += request.AsApproximateFloat64()
		}
	}
	capacity, known := node.Status.Capacity[name]
	if !known {
		err = errors.Join(err, errors.New("the Node reports no capacity"))
	}
	allocatable := node.Status.Allocatable[name]
	use.capacity = capacity.AsApproximateFloat64()
	use.allocatable = allocatable.AsApproximateFloat64()
	for other, size := range node.Status.Capacity {
		if name == corev1.ResourceMemory && strings.HasPrefix(string(other), corev1.ResourceHugePagesPrefix) {
			use.hugePages += size.AsApproximateFloat64()
		}
	}
	return use, err
}
