package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/kube"
)

// A State says why a pod is not ready.
type State int

// The states.
const (
	NotReady State = iota // it runs, or its node does not report
	Pending
	Unschedulable
	CannotStart // the kubelet reports an error, such as ImagePullBackOff
	Crashing
	Terminating
)

// A Pod is a pod of a workload that is not ready.
type Pod struct {
	Name, Node string
	Revision   string
	State      State
	Created    time.Time
	Since      time.Time // when it got into that state, as far as its status shows

	Container string // that crashes or cannot start
	Reason    string // the kubelet's: "ImagePullBackOff", or "OOMKilled" for the last exit
	Message   string // the kubelet's or the scheduler's
	ExitCode  int
	Restarts  int
	// Running is set if the crashing container runs now. It may be recovering its data.
	Running bool
	// IsGated is set if a scheduling gate holds it back.
	IsGated bool
}

// Fails reports whether the pod's own containers are known to fail.
func (p Pod) Fails() bool { return p.State == Crashing || p.State == CannotStart }

// Why continues a sentence that starts with the pod's name.
func (p Pod) Why() string {
	switch p.State {
	case Pending:
		return "is Pending"
	case Unschedulable:
		return "is unschedulable"
	case CannotStart:
		return fmt.Sprintf("cannot start container %s (%s)", p.Container, p.Reason)
	case Crashing:
		exit := strings.TrimPrefix(fmt.Sprintf("%s, exit code %d", p.Reason, p.ExitCode), ", ")
		return fmt.Sprintf("is crash looping (container %s: %s, %d restarts)", p.Container, exit, p.Restarts)
	case Terminating:
		return "is Terminating"
	}
	return "is not ready"
}

// ordinal is the number of a StatefulSet's pod.
func (p Pod) ordinal() int {
	n, _ := strconv.Atoi(p.Name[strings.LastIndexByte(p.Name, '-')+1:]) // the pods of other kinds count as 0
	return n
}

const (
	// crashLoop is the number of restarts from which a container has not just raced its dependencies.
	crashLoop = 2
	// longestBackOff is a little more than the kubelet's longest pause between two restarts.
	longestBackOff = 6 * time.Minute
)

// startErrors are the kubelet's reasons for a container that it has tried to start.
var startErrors = []string{
	"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "ImageInspectError",
	"CreateContainerConfigError", "CreateContainerError", "RunContainerError",
}

// podOf returns false for a pod that is ready or has finished.
func podOf(o *corev1.Pod, now time.Time) (Pod, bool) {
	ready, scheduled := kube.PodCondition(o, corev1.PodReady), kube.PodCondition(o, corev1.PodScheduled)
	hasFinished := o.Status.Phase == corev1.PodSucceeded || o.Status.Phase == corev1.PodFailed
	if o.DeletionTimestamp == nil && (hasFinished || ready.Status == corev1.ConditionTrue) {
		return Pod{}, false
	}
	p := Pod{
		Name: strings.Clone(o.Name), Node: strings.Clone(o.Spec.NodeName), Created: o.CreationTimestamp.Time,
		Revision: strings.Clone(cmp.Or(o.Labels[appsv1.ControllerRevisionHashLabelKey], o.Labels[appsv1.DefaultDeploymentUniqueLabelKey])),
		Since:    cmp.Or(ready.LastTransitionTime.Time, o.CreationTimestamp.Time),
	}
	switch {
	case o.DeletionTimestamp != nil:
		p.State, p.Since = Terminating, o.DeletionTimestamp.Time // the end of its grace period
		return p, true
	case scheduled.Reason == corev1.PodReasonUnschedulable:
		p.State, p.Message = Unschedulable, collectors.Quotation(scheduled.Message)
		return p, true
	case o.Status.Phase == corev1.PodPending:
		p.State = Pending
		p.IsGated = len(o.Spec.SchedulingGates) > 0
	}
	for _, st := range slices.Concat(o.Status.InitContainerStatuses, o.Status.ContainerStatuses) {
		if w := st.State.Waiting; w != nil && slices.Contains(startErrors, w.Reason) {
			p.State, p.Container, p.Reason, p.Message = CannotStart, strings.Clone(st.Name), strings.Clone(w.Reason), collectors.Quotation(w.Message)
			break
		}
		if exit := lastCrash(st, now); exit != nil {
			p.State, p.Container, p.Reason = Crashing, strings.Clone(st.Name), collectors.OneLine(exit.Reason, 40)
			p.ExitCode, p.Restarts, p.Running = int(exit.ExitCode), int(st.RestartCount), st.State.Running != nil
			p.Since = p.Created // without a readiness probe, each restart resets the time of the Ready condition
			break
		}
	}
	return p, true
}

// lastCrash returns the last exit of a container that keeps exiting, or nil.
func lastCrash(st corev1.ContainerStatus, now time.Time) *corev1.ContainerStateTerminated {
	exit := cmp.Or(st.State.Terminated, st.LastTerminationState.Terminated)
	if st.Ready || st.RestartCount < crashLoop || exit == nil || exit.Reason == "Unknown" { // Unknown is a container lost in a reboot
		return nil
	}
	backsOff := st.State.Waiting != nil && st.State.Waiting.Reason == "CrashLoopBackOff"
	failedLately := exit.ExitCode != 0 && now.Sub(exit.FinishedAt.Time) < longestBackOff
	if backsOff || failedLately {
		return exit
	}
	return nil
}

// precedes reports whether the controller of a kind waits for pod a rather than for b. A StatefulSet starts its pods from
// the lowest ordinal. The other kinds wait for the pods of their newest revision, and do not wait for deleted ones.
// Source: kubernetes, pkg/controller/statefulset/stateful_set_control.go.
func precedes(kind string, a, b Pod) bool {
	switch {
	case kind == "StatefulSet":
		return a.ordinal() < b.ordinal()
	case (a.State == Terminating) != (b.State == Terminating):
		return b.State == Terminating
	case a.Revision != b.Revision:
		return a.Created.After(b.Created)
	}
	return a.Since.Before(b.Since)
}

// IsOutdated reports whether a StatefulSet would replace the pod with one of a newer revision.
func (w Workload) IsOutdated(p Pod) bool {
	return w.Revision != "" && p.Revision != "" && p.Revision != w.Revision && p.ordinal() >= w.Partition && p.State != Terminating
}
