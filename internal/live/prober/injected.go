package prober

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// injectedPatience is how long the containers that admission added get to become ready (heuristic). Beyond that, waiting
// says nothing about the cluster.
const injectedPatience = 15 * time.Second

// waitsForInjectedContainer returns an error that skips the stage if the kubelet has done its part, and the pod is held up by
// something that admission added. The reason PodInitializing alone does not show that: a pod without a sandbox has it too.
func waitsForInjectedContainer(o corev1.Pod) error {
	for _, c := range o.Status.InitContainerStatuses {
		isRunningSidecar := c.Started != nil && *c.Started && slices.ContainsFunc(o.Spec.InitContainers, func(spec corev1.Container) bool {
			return spec.Name == c.Name && spec.RestartPolicy != nil && *spec.RestartPolicy == corev1.ContainerRestartPolicyAlways
		})
		holdsUpLaterContainers := !c.Ready && !isRunningSidecar
		if holdsUpLaterContainers && (hasRun(c) || lacksImageOrConfig(c)) {
			return skipf("ktriage's test pod has its sandbox, but waits for the init container %s, which admission added", c.Name)
		}
	}
	canaryRuns := slices.ContainsFunc(o.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == container && c.Ready })
	if canaryRuns && len(o.Spec.InitContainers)+len(o.Spec.Containers)+len(o.Spec.ReadinessGates) > 1 {
		return skipf("ktriage's test container runs, but its pod waits for a container or readiness gate that admission added")
	}
	return nil
}

// hasRun reports whether the runtime started a container's process at its latest attempt.
func hasRun(c corev1.ContainerStatus) bool {
	exit := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
	return c.State.Running != nil || (exit != nil && (exit.Reason == "Error" || exit.Reason == "OOMKilled"))
}

func lacksImageOrConfig(c corev1.ContainerStatus) bool {
	w := c.State.Waiting
	return w != nil && (w.Reason == "CreateContainerConfigError" || slices.Contains(imageReasons, w.Reason))
}

// waitsForInjectedVolume returns an error that skips the stage if only volumes that a webhook added fail to mount.
// The canary has none but that of its token.
func waitsForInjectedVolume(o corev1.Pod, events []corev1.Event) (skip error) {
	for _, v := range o.Spec.Volumes {
		for _, e := range events {
			if e.Reason != "FailedMount" || !strings.Contains(e.Message, "for volume "+strconv.Quote(v.Name)) {
				continue
			}
			if strings.HasPrefix(v.Name, "kube-api-access-") {
				return nil
			}
			skip = skipf("ktriage's test pod waits for a volume that admission added: %s", e.Message)
		}
	}
	return skip
}
