package faults

import (
	"context"
	"fmt"

	"github.com/ktriage/ktriage/lab/cluster"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var kcmBadFlag = Fault{
	Name: "kcm-bad-flag",
	Doc:  "The controller managers' manifests have a removed flag, so all exit at startup. The API responds, but nothing is reconciled.",
	Want: Problem{Check: "static-pod-exit-reason", Target: "pods/kube-system/kube-controller-manager-cp-1"},
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		for _, c := range lab.Options.Components(cluster.ControllerManager) {
			if err := lab.Reconfigure(ctx, c, map[string]string{"enable-taint-manager": "true"}); err != nil {
				return err
			}
		}
		return nil
	},
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return cluster.Until(ctx, effectTimeout, "controller managers that are held back", func(ctx context.Context) error {
			client, err := lab.Client()
			if err != nil {
				return err
			}
			for _, c := range lab.Options.Components(cluster.ControllerManager) {
				pod, err := client.CoreV1().Pods(metav1.NamespaceSystem).Get(ctx, c.Name(), metav1.GetOptions{})
				if err != nil {
					return err
				}
				if n := pod.Status.ContainerStatuses; len(n) == 0 || n[0].LastTerminationState.Terminated == nil || n[0].RestartCount == 0 {
					return fmt.Errorf("%s has not ended", c.Name())
				}
			}
			return nil
		})
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		return restart(ctx, lab, lab.Options.Components(cluster.ControllerManager)...)
	},
}
