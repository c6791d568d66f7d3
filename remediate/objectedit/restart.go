package objectedit

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// PlanRollout plans what kubectl rollout restart does to a workload.
func (c *Cluster) PlanRollout(ctx context.Context, r *edit.Rollout) (*Edit, error) {
	workload, err := c.resolve(ctx, r.Resource)
	if err != nil {
		return nil, err
	}
	restartable := []string{"deployments.apps", "daemonsets.apps", "statefulsets.apps"}
	if !slices.Contains(restartable, workload.String()) {
		return nil, usererr.Usagef("only a Deployment, a DaemonSet or a StatefulSet can be restarted")
	}
	changes := []edit.Change{restartChange()}
	e, err := c.Plan(ctx, &edit.Object{Resource: r.Resource, Namespace: r.Namespace, Name: r.Name, Changes: changes})
	if err == nil {
		e.isGenerated = true
	}
	return e, err
}

// restartChange returns the change of a pod template that only replaces its pods.
func restartChange() edit.Change {
	return edit.Change{
		Op:    edit.Set,
		Name:  `spec.template.metadata.annotations["kubectl.kubernetes.io/restartedAt"]`,
		Value: strconv.Quote(time.Now().UTC().Format(time.RFC3339Nano)),
	}
}
