package exercise

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
)

// NodeObject reads the node's Node.
func (t Target) NodeObject(ctx context.Context) (node corev1.Node, err error) {
	err = t.get(ctx, Kubelet, "/api/v1/nodes/"+t.Node, &node)
	return node, err
}

// Pods lists the pods that are bound to the node.
func (t Target) Pods(ctx context.Context) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := t.get(ctx, Kubelet, "/api/v1/pods?resourceVersion=0&fieldSelector=spec.nodeName%3D"+t.Node, &list)
	return list.Items, err
}

// NodeLease reads the Lease that the node's kubelet renews.
func (t Target) NodeLease(ctx context.Context) (lease coordinationv1.Lease, err error) {
	err = t.get(ctx, Kubelet, leasePath(corev1.NamespaceNodeLease, t.Node), &lease)
	return lease, err
}

// KubeletConfig returns the configuration that the node's kubelet runs with, as JSON.
func (t Target) KubeletConfig(ctx context.Context) ([]byte, error) {
	var reply struct{ KubeletConfig json.RawMessage }
	err := t.get(ctx, Admin, "/api/v1/nodes/"+t.Node+"/proxy/configz", &reply)
	return reply.KubeletConfig, err
}

// UnreadyNode returns the name of a node of the cluster that is not Ready, or "".
func (t Target) UnreadyNode(ctx context.Context) (string, error) {
	isReady := func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	}
	for next := ""; ; {
		var page corev1.NodeList
		if err := t.get(ctx, Admin, "/api/v1/nodes?limit=500&continue="+url.QueryEscape(next), &page); err != nil {
			return "", err
		}
		for _, node := range page.Items {
			if !slices.ContainsFunc(node.Status.Conditions, isReady) {
				return node.Name, nil
			}
		}
		if next = page.Continue; next == "" {
			return "", nil
		}
	}
}

func (s *Session) nodeReady(ctx context.Context, t Target) error {
	lease, err := t.NodeLease(ctx)
	if err != nil {
		return err
	}
	if !t.RestartsNothing && !s.isRenewed(lease) {
		return overdue{errors.New("the kubelet has not renewed its Lease")}
	}
	node, err := t.NodeObject(ctx)
	for _, c := range node.Status.Conditions {
		want := corev1.ConditionFalse
		switch c.Type {
		case corev1.NodeReady:
			want = corev1.ConditionTrue
		case corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure:
		default:
			continue
		}
		if c.Status != want {
			return fmt.Errorf("node %s has %s=%s: %s", t.Node, c.Type, c.Status, redact.Quote(c.Message))
		}
	}
	return err
}

// A podState is what runningPods remembers of a pod.
type podState struct{ stable, rejected bool }

// stableAfter is the time after which the kubelet forgets a container's crashes.
const stableAfter = 10 * time.Minute

func stateOf(pod corev1.Pod) podState {
	since, ready := readySince(pod)
	restarted := false
	for _, c := range pod.Status.ContainerStatuses {
		restarted = restarted || c.RestartCount > 0
	}
	return podState{
		stable: ready && (!restarted || time.Since(since) > stableAfter),
		// A pod whose own containers failed has no reason.
		rejected: pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != "" && pod.Status.Reason != "DeadlineExceeded",
	}
}

func readySince(pod corev1.Pod) (since time.Time, ready bool) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c.LastTransitionTime.Time, c.Status == corev1.ConditionTrue
		}
	}
	return time.Time{}, false
}

// runningPods compares the node's pods with those before the edit. A restarted kubelet admits them all anew.
func (s *Session) runningPods(ctx context.Context, t Target) error {
	pods, err := t.Pods(ctx)
	switch {
	case err != nil:
		return Unavailable("list the node's pods: %w", err)
	case s.restarted.IsZero():
		s.pods = map[types.UID]podState{}
		for _, pod := range pods {
			s.pods[pod.UID] = stateOf(pod)
		}
		return nil
	case s.pods == nil:
		return Unavailable("they could not be listed before the edit")
	case len(s.pods) > 1 && !slices.ContainsFunc(pods, func(pod corev1.Pod) bool { _, existed := s.pods[pod.UID]; return existed }):
		return fmt.Errorf("the API server lists none of the node's %d pods", len(s.pods))
	}
	var doubt error
	for _, pod := range pods {
		was, existed := s.pods[pod.UID]
		_, ready := readySince(pod)
		hasEnded := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
		switch {
		case pod.DeletionTimestamp != nil || pod.Labels[collectors.CanaryLabel] != "":
		case stateOf(pod).rejected && !existed:
			doubt = Unavailable("the new pod %s/%s has failed, perhaps for a reason of its own: %s", pod.Namespace, pod.Name, pod.Status.Reason)
		case stateOf(pod).rejected && !was.rejected:
			return fmt.Errorf("pod %s/%s has failed: %s: %s", pod.Namespace, pod.Name, pod.Status.Reason, redact.Quote(pod.Status.Message))
		case t.RestartsKubelet && was.stable && !ready && !hasEnded: // many pods exit when the API server restarts
			return fmt.Errorf("pod %s/%s is no longer Ready", pod.Namespace, pod.Name)
		}
	}
	return doubt
}

// maxLogAttempts allows for pods whose status is out of date.
const maxLogAttempts = 3

// podLogs takes the path from the API server to this node's kubelet, which exec and port-forward share.
func (*Session) podLogs(ctx context.Context, t Target) error {
	pods, err := t.Pods(ctx)
	if err != nil {
		return Unavailable("list the node's pods: %w", err)
	}
	attempts := 0
	for _, pod := range pods {
		if _, ready := readySince(pod); !ready || len(pod.Spec.Containers) == 0 {
			continue
		}
		err = t.get(ctx, Admin, fmt.Sprintf("/api/v1/namespaces/%s/pods/%s/log?limitBytes=1&container=%s", pod.Namespace, pod.Name, pod.Spec.Containers[0].Name), nil)
		if attempts++; err == nil || attempts == maxLogAttempts {
			return err
		}
	}
	return cmp.Or(err, Unavailable("no pod on this node is Ready"))
}
