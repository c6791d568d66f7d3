package podedit

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/model/fit"
)

// GivesUp names the guarantee that an edit of the pod ends, or returns "".
func GivesUp(pod *corev1.Pod, e fit.Edit) string {
	switch e.Kind {
	case fit.LowerRequest:
		return qos(&pod.Spec, e)
	case fit.Tolerate:
		return Isolation(e.Taint.Key)
	case fit.DropSelector:
		return "the pod's node selector"
	case fit.DropPort:
		return fmt.Sprintf("host port %d/%s on every node", e.Port.Port, e.Port.Protocol)
	case fit.OwnSpread:
		return "the scheduler's default spread"
	case fit.RelaxSpread:
		return "the even spread over " + e.Of
	case fit.RelaxAffinity:
		if e.Of == "nodeAffinity" {
			return "the required node affinity"
		}
		return "the required " + e.Of + " by " + terms(pod.Spec.Affinity, e.Of)[e.Index].TopologyKey
	}
	return ""
}

// Isolation is what tolerating or removing a taint gives up.
func Isolation(taint string) string { return "the isolation of the nodes with taint " + taint }

// qos names what a request below its limit ends. The static CPU manager policy pins only containers of a Guaranteed
// pod that request whole CPUs.
func qos(spec *corev1.PodSpec, e fit.Edit) string {
	if e.Resource != string(corev1.ResourceCPU) && e.Resource != string(corev1.ResourceMemory) {
		return ""
	}
	all, pinned := Containers(spec), false
	for _, c := range all {
		cpu := c.Resources.Requests.Cpu().MilliValue()
		pinned = pinned || cpu > 0 && cpu%1000 == 0
	}
	switch whole := spec.Resources; {
	case whole != nil && len(whole.Requests)+len(whole.Limits) > 0: // these alone decide the class
		if !guaranteed(*whole) {
			return ""
		}
	case slices.ContainsFunc(all, func(c Container) bool { return !guaranteed(c.Resources) }):
		return ""
	case pinned:
		return "the Guaranteed QoS class, and CPU pinning on nodes with the static CPU manager policy"
	}
	return "the Guaranteed QoS class"
}

func guaranteed(r corev1.ResourceRequirements) bool {
	return !r.Limits.Cpu().IsZero() && r.Limits.Cpu().Equal(*r.Requests.Cpu()) &&
		!r.Limits.Memory().IsZero() && r.Limits.Memory().Equal(*r.Requests.Memory())
}
