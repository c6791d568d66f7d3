package fileedit

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/live/cri"
)

// A runningPod is a pod of the node that is not static.
type runningPod struct {
	cri.Sandbox
	object *corev1.Pod // nil if the API server could not be asked
	// emptyDirs has the names of its emptyDir volumes that hold a file.
	emptyDirs []string
}

func (p runningPod) String() string { return p.Namespace + "/" + p.Name }

// runningPods leaves out the pods that are ending anyway.
func (e *Edit) runningPods(ctx context.Context) (pods []runningPod, err error) {
	sandboxes, err := e.node.sandboxes(ctx)
	objects, apiErr := e.api(ctx).Pods(ctx)
	for _, sandbox := range sandboxes {
		object := findPod(objects, sandbox.UID)
		isEnding := apiErr == nil && (object == nil || object.DeletionTimestamp != nil || hasEnded(object))
		if !sandbox.Static && !isEnding {
			pods = append(pods, runningPod{sandbox, object, e.node.usedEmptyDirs(sandbox.UID)})
		}
	}
	return pods, err
}

func findPod(pods []corev1.Pod, uid string) *corev1.Pod {
	if i := slices.IndexFunc(pods, func(pod corev1.Pod) bool { return string(pod.UID) == uid }); i >= 0 {
		return &pods[i]
	}
	return nil
}

func hasEnded(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

func (n *Node) usedEmptyDirs(uid string) (names []string) {
	dir := n.root.Path(path.Join(n.kubeletRoot(), "pods", path.Base(uid), "volumes/kubernetes.io~empty-dir"))
	volumes, _ := os.ReadDir(dir) // most pods have none
	for _, volume := range volumes {
		_ = filepath.WalkDir(filepath.Join(dir, volume.Name()), func(_ string, entry fs.DirEntry, err error) error {
			if err != nil || entry.Type().IsRegular() { // what cannot be read may hold a file
				names = append(names, volume.Name())
				return filepath.SkipAll
			}
			return nil
		})
	}
	return names
}

// stake says what would be lost with the pod, or returns "". These are the pods that kubectl drain does not delete
// unasked.
func (p runningPod) stake() string {
	isControlled := p.Controlled
	isDaemon := p.Daemon
	if p.object != nil {
		controller := metav1.GetControllerOf(p.object)
		isControlled = controller != nil
		isDaemon = controller != nil && controller.Kind == "DaemonSet"
	}
	var stakes []string
	switch {
	case isControlled:
	case p.object != nil:
		stakes = append(stakes, "no controller to recreate it")
	default:
		stakes = append(stakes, "no known controller")
	}
	if len(p.emptyDirs) > 0 && !isDaemon {
		stakes = append(stakes, "files in the emptyDir volume "+strings.Join(p.emptyDirs, ", "))
	}
	return strings.Join(stakes, " and ")
}

// survivesRestart reports whether the kubelet starts the pod's containers again if they are stopped.
func (p runningPod) survivesRestart() bool {
	if p.object == nil {
		return p.Recreated || p.Daemon
	}
	return p.object.Spec.RestartPolicy != corev1.RestartPolicyNever
}

// Losses implements txn.LossReporter. It covers this node, and cannot tell who ended a pod.
func (e *Edit) Losses(ctx context.Context) (losses []string) {
	watched := slices.DeleteFunc(slices.Clone(e.podsBefore), func(p runningPod) bool { return p.stake() == "" })
	if len(watched) == 0 {
		return nil
	}
	objects, apiErr := e.api(ctx).Pods(ctx)
	sandboxes, runtimeErr := e.node.sandboxes(ctx)
	for _, pod := range watched {
		now := findPod(objects, pod.UID)
		isItsSandbox := func(s cri.Sandbox) bool { return s.ID == pod.ID }
		wasStopped := runtimeErr == nil && !slices.ContainsFunc(sandboxes, isItsSandbox)
		switch {
		case now != nil && now.Status.Phase == corev1.PodSucceeded && now.Status.Reason == "" && !isDisrupted(now):
		case now != nil && hasEnded(now):
			losses = append(losses,
				fmt.Sprintf("pod %s was terminated during the edit%s. It had %s.", pod,
					prefixed(", with the reason ", now.Status.Reason), pod.stake()))
		case apiErr == nil && (now == nil || now.DeletionTimestamp != nil):
			losses = append(losses, fmt.Sprintf("pod %s was deleted during the edit. It had %s.", pod, pod.stake()))
		case wasStopped && len(e.node.usedEmptyDirs(pod.UID)) < len(pod.emptyDirs):
			losses = append(losses,
				fmt.Sprintf("pod %s was stopped during the edit, and the files in its emptyDir volumes are gone.", pod))
		}
	}
	return losses
}

func isDisrupted(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue
	})
}
