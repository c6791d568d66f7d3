package kubeadm

import (
	"context"
	"fmt"
)

// CreateWorkload creates the Deployment default/web, of three pods per node for applications, and waits for it.
func (l *Lab) CreateWorkload(ctx context.Context) error {
	return l.Workstation.Run(ctx, fmt.Sprintf(`kubectl create deployment web --image=%s --replicas=%d --dry-run=client -o json |
			jq '.spec.template.spec.tolerations = %s' | kubectl create -f -
		kubectl rollout status deployment web --timeout=3m`, pauseImage, 3*len(l.AppNodes()), l.AppTolerations()))
}

// RestartControlPlane replaces the static pods as kubeadm upgrade does: one at a time, each after the previous is ready.
func (l *Lab) RestartControlPlane(ctx context.Context) error {
	for _, m := range l.Nodes {
		for _, pod := range []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"} {
			script := faultHelpers + fmt.Sprintf(`edit %s 's/^  labels:$/&\n    restarted: "yes"/'`, pod)
			if err := m.Run(ctx, script); err != nil {
				return err
			}
			ready := fmt.Sprintf("kubectl --request-timeout=5s -n kube-system get pods -l restarted | grep '^%s-%s *1/1 *Running'", pod, m.Name)
			if err := l.Workstation.Await(ctx, ready); err != nil {
				return err
			}
		}
	}
	return nil
}
