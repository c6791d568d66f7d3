package objectedit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
)

// An obstacle is why the kubelet refuses to start a container.
type obstacle struct {
	clause string
	// patience is how long it must last to count as permanent.
	patience time.Duration
}

// obstacleOf leaves out a failed pull, because a registry can recover.
// Source: EnsureImageExists in k8s.io/kubernetes/pkg/kubelet/images, and startContainer in pkg/kubelet/kuberuntime.
func obstacleOf(p *corev1.Pod) (_ obstacle, isBlocked bool) {
	for _, c := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		waiting := c.State.Waiting
		if waiting == nil {
			continue
		}
		var o obstacle
		switch waiting.Reason {
		case "ErrImageNeverPull", "InvalidImageName":
		case "CreateContainerConfigError":
			// A controller may be about to create a missing Secret, or the kubelet's cache may lag. The kubelet
			// tries again every 10 to 15 seconds, and gets two more attempts.
			if !breaksNonRootPolicy(waiting.Message) {
				o.patience = 3 * settle
			}
		default:
			continue
		}
		o.clause = fmt.Sprintf("pod %s/%s cannot start (%s)", p.Namespace, p.Name, waiting.Reason)
		if waiting.Message != "" {
			o.clause += ": " + collectors.Quotation(redact.Quote(waiting.Message))
		}
		return o, true
	}
	return obstacle{}, false
}

// breaksNonRootPolicy recognises the errors of the kubelet's verifyRunAsNonRoot. They follow from the pod and its image alone.
func breaksNonRootPolicy(message string) bool {
	return strings.HasPrefix(message, "container has runAsNonRoot") || strings.HasPrefix(message, "container's runAsUser")
}

func leastCertain(all []obstacle) *obstacle {
	return new(slices.MaxFunc(all, func(a, b obstacle) int { return cmp.Compare(a.patience, b.patience) }))
}
