package generate

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// A barePod has no controller and is never restarted. The lab has written the pod's UID to a file in its emptyDir.
type barePod struct {
	uid         types.UID
	containerID string
}

const barePodName = "notebook"

// file is the path on the node of a file in the emptyDir.
func (b barePod) file(name string) string {
	return fmt.Sprintf("/var/lib/kubelet/pods/%s/volumes/kubernetes.io~empty-dir/data/%s", b.uid, name)
}

// barePodSpec is ready while the file "ready" exists. Its main process holds 128 MiB, blocked on a pipe that nobody reads.
func barePodSpec() corev1.PodSpec {
	spec := webPod()
	spec.RestartPolicy = corev1.RestartPolicyNever
	spec.Tolerations = []corev1.Toleration{{Key: "node-role.kubernetes.io/control-plane"}}
	spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
	c := &spec.Containers[0]
	c.VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: "/data"}}
	c.Command = []string{"/busybox", "sh", "-ec", fmt.Sprintf(`cd /data; : >ready; /busybox mkfifo pipe; /busybox httpd -f -p %d &
		exec /busybox dd if=/dev/zero bs=128M count=1 1<>pipe`, webPort)}
	c.ReadinessProbe = &corev1.Probe{PeriodSeconds: 1, FailureThreshold: 1, TimeoutSeconds: 3}
	c.ReadinessProbe.HTTPGet = &corev1.HTTPGetAction{Path: "/ready", Port: intstr.FromInt32(webPort)}
	return spec
}

// ensureBarePod starts the bare pod if there is none, or if the last one was lost.
func (p *prober) ensureBarePod(ctx context.Context) error {
	if p.bare != nil {
		return nil
	}
	pods := p.root.CoreV1().Pods(namespace)
	if err := unlessGone(pods.Delete(ctx, barePodName, *metav1.NewDeleteOptions(0))); err != nil {
		return err
	}
	spec := barePodSpec()
	spec.NodeName = p.lab.AppNodes()[0].Name
	if err := create(ctx, pods, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: barePodName}, Spec: spec}); err != nil {
		return err
	}
	return repeat(ctx, healthLimit, func() error {
		pod, err := pods.Get(ctx, barePodName, metav1.GetOptions{})
		if err != nil {
			return err
		}
		if !ready(pod) {
			return fmt.Errorf("the bare pod is %s and not ready", pod.Status.Phase)
		}
		p.bare = &barePod{pod.UID, strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")}
		return p.lab.AppNodes()[0].Run(ctx, fmt.Sprintf("echo %s >%s", pod.UID, p.bare.file("work")))
	})
}

// barePodLosses says what is lost of the bare pod. It asks the node too, because the API server may be down or out of date.
// It reports a loss once, and then forgets the pod.
func (p *prober) barePodLosses(ctx context.Context) ([]string, error) {
	if p.bare == nil {
		return nil, nil
	}
	// The cgroups of the processes name the running containers, also while containerd is down.
	running, noProcesses := p.lab.AppNodes()[0].Output(ctx, "cat /proc/[0-9]*/cgroup 2>/dev/null | sort -u")
	content, noNode := p.lab.AppNodes()[0].Output(ctx, fmt.Sprintf("[ ! -e %s ] || cat %[1]s", p.bare.file("work")))
	if err := errors.Join(noProcesses, noNode); err != nil {
		return nil, fmt.Errorf("look for the bare pod: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, attemptLimit)
	defer cancel()
	pod, apiErr := p.root.CoreV1().Pods(namespace).Get(ctx, barePodName, metav1.GetOptions{})
	losses := p.bare.losses(running, content, pod, apiErr)
	if len(losses) > 0 {
		p.bare = nil
	}
	return losses, nil
}

func (b barePod) losses(runningContainers, content string, pod *corev1.Pod, apiErr error) []string {
	var losses []string
	switch {
	case apierrors.IsNotFound(apiErr):
		losses = append(losses, "the Pod is gone")
	case apiErr != nil: // the probes report an API server that fails
	case pod.UID != b.uid || pod.DeletionTimestamp != nil:
		losses = append(losses, "the Pod was deleted")
	case pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded:
		losses = append(losses, "the Pod has ended")
	}
	if !strings.Contains(runningContainers, b.containerID) {
		losses = append(losses, "its container has stopped")
	}
	if content != string(b.uid) {
		losses = append(losses, "its file is gone")
	}
	return losses
}

// reportsReadiness makes the bare pod's readiness probe pass or fail, and requires its status to say so.
func (p *prober) reportsReadiness(ctx context.Context, want bool) error {
	command := "rm -f "
	if want {
		command = "touch "
	}
	if err := p.lab.AppNodes()[0].Run(ctx, command+p.bare.file("ready")); err != nil {
		return err
	}
	pod, err := p.user.CoreV1().Pods(namespace).Get(ctx, barePodName, metav1.GetOptions{})
	if err == nil && ready(pod) != want {
		return fmt.Errorf("the pod's status still has Ready=%v", !want)
	}
	return err
}
