// Package pendingtest makes pods that wait.
package pendingtest

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/model/fit/fittest"
)

// Many makes 900 pods of 630 workloads on 50 nodes, of which a third each asks for
// more than any node has, for a label that none has, and waits for a gate.
func Many() (pods.Waiters, *placement.World) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	var c fit.Cluster
	for i := range 50 {
		c.Nodes = append(c.Nodes, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("node-%d", i), Labels: map[string]string{corev1.LabelHostname: fmt.Sprintf("node-%d", i)}},
			Status: corev1.NodeStatus{Allocatable: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("4"), corev1.ResourcePods: resource.MustParse("110")}}})
	}
	var ws pods.Waiters
	ws.At = at
	for i := range 900 {
		name := fmt.Sprintf("web-%d-%d", i%90, i)
		w := pods.Waiter{Namespace: fmt.Sprintf("ns-%d", i%7), Name: name, UID: name, Owner: pods.Owner{Kind: "Deployment", Name: fmt.Sprintf("web-%d", i%90)},
			Scheduler: corev1.DefaultSchedulerName, Cause: pods.Unschedulable, Since: at.Add(-time.Duration(i) * time.Second)}
		p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: name, UID: types.UID(name), Labels: map[string]string{"app": w.Owner.Name}},
			Spec: corev1.PodSpec{SchedulerName: w.Scheduler, Containers: []corev1.Container{{Name: "c"}}}}
		switch i % 3 {
		case 0: // each asks for another amount of what no node has
			p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: *resource.NewMilliQuantity(int64(5000+i), resource.DecimalSI)}
		case 1:
			p.Spec.NodeSelector = map[string]string{"disk": "nvme"}
		default:
			p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "example.com/quota"}}
			w.Cause, w.Key, w.Gates = pods.Gated, "example.com/quota", []string{"example.com/quota"}
		}
		ws.Pods, c.Pods = append(ws.Pods, w), append(c.Pods, p)
	}
	return ws, &placement.World{Cluster: c, At: at}
}

// Large is fittest.Large, with its 10,000 Pending pods as they wait.
func Large() (pods.Waiters, *placement.World) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	c, waiting := fittest.Large()
	ws := pods.Waiters{At: at}
	for i, p := range waiting {
		p.Spec.SchedulerName = corev1.DefaultSchedulerName
		ws.Pods = append(ws.Pods, pods.Waiter{Namespace: p.Namespace, Name: p.Name, UID: string(p.UID), Labels: p.Labels, Scheduler: p.Spec.SchedulerName,
			Owner: pods.Owner{Kind: "Deployment", Name: p.Labels["app"]}, Cause: pods.Unschedulable, Since: at.Add(-time.Duration(i) * time.Second)})
	}
	return ws, &placement.World{Cluster: c, At: at}
}
