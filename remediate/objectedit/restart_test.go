package objectedit

import (
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

func TestOnlyAWorkloadIsRestarted(t *testing.T) {
	s := newServer(t)
	s.runner.DryRun = true
	restart := func(resource, name string) error {
		return s.run(s.cluster.PlanRollout(t.Context(), &edit.Rollout{Resource: resource, Namespace: "shop", Name: name}))
	}
	s.want(restart("configmap", "settings"), "only a Deployment")
	s.want(restart("deploy", "web"), "", "kubectl.kubernetes.io/restartedAt")
}
