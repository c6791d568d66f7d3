package objectedit

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
)

// An upgrade is the images that a pod template has and an older one lacks. Once such an image has run, it may have migrated
// a database outside its pod. Nothing in the cluster shows whether the older image can still use that.
type upgrade struct {
	newer map[string]string // by container
	older []string
}

// statelessPrograms keep no data, so any of their versions can follow any other.
var statelessPrograms = []string{"coredns", "k8s-dns-node-cache", "kube-proxy", "metrics-server"}

// upgradeBetween compares two versions of a workload. It leaves out a network plugin, which rebuilds its state from the API
// server, and whose failure is an outage of every pod.
func upgradeBetween(older, newer document) (u upgrade) {
	from, to := workloadOf(older), workloadOf(newer)
	if from == nil || to == nil || roleOf(from, nil) == networkAgent {
		return u
	}
	isStateless := map[string]bool{}
	for _, c := range containersOf(from.pod()) {
		u.older = append(u.older, c.Image)
		isStateless[c.Name] = slices.ContainsFunc(statelessPrograms, func(name string) bool { return strings.Contains(path.Base(c.Image), name) })
	}
	u.newer = map[string]string{}
	for _, c := range containersOf(to.pod()) {
		if !slices.Contains(u.older, c.Image) && !isStateless[c.Name] {
			u.newer[c.Name] = c.Image
		}
	}
	return u
}

func containersOf(p *corev1.Pod) []corev1.Container {
	return slices.Concat(p.Spec.InitContainers, p.Spec.Containers)
}

func (u upgrade) exists() bool { return len(u.newer) > 0 }

func (u upgrade) changes(container string) bool { return u.newer[container] != "" }

// precedes reports whether a pod has only the older images in the changed containers. The newer ones are not looked for,
// because admission may rewrite an image's registry.
func (u upgrade) precedes(p *corev1.Pod) bool {
	changed := slices.DeleteFunc(containersOf(p), func(c corev1.Container) bool { return !u.changes(c.Name) })
	return len(changed) > 0 && !slices.ContainsFunc(changed, func(c corev1.Container) bool { return !slices.Contains(u.older, c.Image) })
}

// rollbackRisk says why a workload, as it is now, may not be able to go back to an older template. It is empty if the images
// stay, or if the newer ones were seen never to have started.
func (a api) rollbackRisk(ctx context.Context, now, older document) string {
	u := upgradeBetween(older, now)
	if !u.exists() {
		return ""
	}
	// A pod that has run may be gone by now. That is ruled out only while the rollout has never been complete.
	isIncomplete, mayHaveRun := isProgressing(now), false
	err := a.eachPod(ctx, workloadOf(now), func(p *corev1.Pod) {
		if u.precedes(p) {
			isIncomplete = true
		} else if startOf(p, u.changes) != notStarted {
			mayHaveRun = true
		}
	})
	if err == nil && isIncomplete && !mayHaveRun {
		return ""
	}
	images := slices.Compact(slices.Sorted(maps.Values(u.newer)))
	return fmt.Sprintf("%s may have run, and migrated a database that the older image cannot use", checks.List(images, 3))
}

// isProgressing reports whether a Deployment has never completed its last rollout. Its controller keeps the reason
// NewReplicaSetAvailable if the pods fail later. Source: k8s.io/kubernetes, pkg/controller/deployment/progress.go.
func isProgressing(d document) bool {
	var deployment struct{ Status appsv1.DeploymentStatus }
	_ = convert(d, &deployment) // without conditions, the rollout may have been complete
	return slices.ContainsFunc(deployment.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
		return c.Type == appsv1.DeploymentProgressing && slices.Contains(unfinishedRollout, c.Reason)
	})
}

var unfinishedRollout = []string{"NewReplicaSetCreated", "FoundNewReplicaSet", "ReplicaSetUpdated", "ReplicaSetCreateError", "ProgressDeadlineExceeded"}
