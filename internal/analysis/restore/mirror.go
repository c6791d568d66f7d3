package restore

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/edit/content"
)

// A Mirror is the manifest that a static pod last ran with, rebuilt from its mirror pod.
type Mirror struct {
	Pod  *content.Pod
	text []byte
	seen time.Time // when the kubelet read the manifest
}

// MirrorOf removes what the kubelet has added to a manifest (pkg/kubelet/config/common.go, applyDefaults).
// It returns nil if the pod is no mirror pod, or has failed to start.
func MirrorOf(stored *corev1.Pod) *Mirror {
	const kubeletPrefix = "kubernetes.io/config."
	hasFailed := slices.ContainsFunc(stored.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		exit := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
		exitedAtStart := exit != nil && exit.ExitCode != 0 && exit.FinishedAt.Sub(exit.StartedAt.Time) < time.Minute
		if exitedAtStart && !s.Ready {
			return true
		}
		hasRun := s.LastTerminationState.Terminated != nil
		return s.State.Waiting != nil && s.State.Waiting.Reason != "ContainerCreating" && !hasRun
	})
	if stored.Annotations[corev1.MirrorPodAnnotationKey] == "" || hasFailed {
		return nil
	}
	metadata := metav1.ObjectMeta{
		Name: strings.TrimSuffix(stored.Name, "-"+stored.Spec.NodeName), Namespace: stored.Namespace,
		Labels: stored.Labels, Annotations: maps.Clone(stored.Annotations),
	}
	maps.DeleteFunc(metadata.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, kubeletPrefix) })
	text, err := yaml.Marshal(corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}, ObjectMeta: metadata, Spec: withoutDefaults(stored.Spec),
	})
	if err != nil {
		return nil
	}
	pod, err := content.ParsePod(text)
	if err != nil {
		return nil
	}
	seen, _ := time.Parse(time.RFC3339Nano, stored.Annotations[kubeletPrefix+"seen"])
	return &Mirror{Pod: pod, text: text, seen: cmp.Or(seen, stored.CreationTimestamp.Time)}
}

// withoutDefaults clears the values that the kubelet and the API server fill in. One that it misses only makes a manifest longer.
func withoutDefaults(original corev1.PodSpec) corev1.PodSpec {
	spec := *original.DeepCopy()
	spec.NodeName = ""
	spec.EphemeralContainers = nil
	spec.PreemptionPolicy = nil
	spec.Tolerations = slices.DeleteFunc(spec.Tolerations, func(t corev1.Toleration) bool {
		return t == corev1.Toleration{Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute}
	})
	clearDefault(&spec.DNSPolicy, corev1.DNSClusterFirst)
	clearDefault(&spec.RestartPolicy, corev1.RestartPolicyAlways)
	clearDefault(&spec.SchedulerName, corev1.DefaultSchedulerName)
	clearOptional(&spec.EnableServiceLinks, corev1.DefaultEnableServiceLinks)
	clearOptional(&spec.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)
	for _, volume := range spec.Volumes {
		if volume.HostPath != nil {
			clearOptional(&volume.HostPath.Type, corev1.HostPathUnset)
		}
	}
	for i := range spec.Containers {
		c := &spec.Containers[i]
		clearDefault(&c.TerminationMessagePath, corev1.TerminationMessagePathDefault)
		clearDefault(&c.TerminationMessagePolicy, corev1.TerminationMessageReadFile)
		for j := range c.Ports {
			if spec.HostNetwork {
				clearDefault(&c.Ports[j].HostPort, c.Ports[j].ContainerPort)
			}
		}
		for _, probe := range []*corev1.Probe{c.LivenessProbe, c.ReadinessProbe, c.StartupProbe} {
			if probe != nil {
				clearDefault(&probe.SuccessThreshold, 1)
			}
		}
	}
	return spec
}

func clearDefault[T comparable](field *T, value T) {
	if *field == value {
		var zero T
		*field = zero
	}
}

func clearOptional[T comparable](field **T, value T) {
	if *field != nil && **field == value {
		*field = nil
	}
}
