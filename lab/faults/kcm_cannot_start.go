package faults

import (
	"context"
	"fmt"

	"github.com/ktriage/ktriage/lab/cluster"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// foreignNode is one whose pods have addresses of another cluster.
const foreignNode = "migrated-1"

var kcmCannotStart = Fault{
	Name:  "kcm-cannot-start",
	Doc:   "A node from another cluster has a pod CIDR outside this cluster's range. Since a restart, each controller manager exits when it becomes leader.",
	Want:  Problem{Check: "static-pod-exit-reason", Target: ".*/kube-controller-manager-cp-."},
	Scars: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		client, err := lab.Client()
		if err != nil {
			return err
		}
		like, err := client.CoreV1().Nodes().Get(ctx, lab.Options.WorkerName(0), metav1.GetOptions{})
		if err != nil {
			return err
		}
		node := &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: foreignNode, Labels: like.Labels},
			Spec:       corev1.NodeSpec{PodCIDR: "172.30.1.0/24", PodCIDRs: []string{"172.30.1.0/24"}},
			Status:     like.Status,
		}
		if _, err := client.CoreV1().Nodes().Create(ctx, node, metav1.CreateOptions{}); err != nil {
			return err
		}
		return restart(ctx, lab, lab.Options.Components(cluster.ControllerManager)...)
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return cluster.Until(ctx, effectTimeout, "controller managers that end again and again", func(ctx context.Context) error {
			client, err := lab.Client()
			if err != nil {
				return err
			}
			for _, c := range lab.Options.Components(cluster.ControllerManager) {
				pod, err := client.CoreV1().Pods(metav1.NamespaceSystem).Get(ctx, c.Name(), metav1.GetOptions{})
				if err != nil {
					return err
				}
				if n := pod.Status.ContainerStatuses; len(n) == 0 || n[0].RestartCount < 3 {
					return fmt.Errorf("%s has not ended three times", c.Name())
				}
			}
			return nil
		})
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		client, err := lab.Client()
		if err != nil {
			return err
		}
		if err := client.CoreV1().Nodes().Delete(ctx, foreignNode, metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
			return err
		}
		return restart(ctx, lab, lab.Options.Components(cluster.ControllerManager)...)
	},
}
