package objectedit

import (
	"context"
	"net/url"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/ktriage/ktriage/internal/kube"
)

// A write of a claim makes the volume controller give it the default class at once, and not at its next resync in up to 15 seconds.
// It also makes the scheduler try the claim's pods again. The scheduler can see that event before its cache of claims has the class,
// and then waits for 5 minutes. So the annotation of a [Retry] is removed only after the claim has got its class.
// Source: syncUnboundClaim in k8s.io/kubernetes/pkg/controller/volume/persistentvolume, and
// isSchedulableAfterPersistentVolumeClaimChange in pkg/scheduler/framework/plugins/volumebinding.
const (
	classTimeout  = 5 * time.Second
	classInterval = 250 * time.Millisecond
)

// addClaims adds the unbound claims of the pods that have no node.
func (r *Retry) addClaims(ctx context.Context) {
	var awaited []string // namespace/name
	query := url.Values{"limit": {"500"}, "fieldSelector": {"spec.nodeName=,status.phase=Pending"}}
	err := listPages(ctx, r.api, "/api/v1/pods", query, asJSON, func(pod corev1.Pod) {
		for _, v := range pod.Spec.Volumes {
			switch {
			case pod.Spec.NodeName != "" || pod.DeletionTimestamp != nil:
			case v.PersistentVolumeClaim != nil:
				awaited = append(awaited, pod.Namespace+"/"+v.PersistentVolumeClaim.ClaimName)
			case v.Ephemeral != nil:
				awaited = append(awaited, pod.Namespace+"/"+pod.Name+"-"+v.Name)
			}
		}
	})
	if err != nil {
		r.note("could not list the Pending pods: %v", err)
	}
	if len(awaited) == 0 {
		return
	}
	claims, err := listAll[corev1.PersistentVolumeClaim](ctx, r.api, "/api/v1/persistentvolumeclaims")
	if err != nil {
		r.note("could not list the claims: %v", err)
	}
	for _, claim := range claims {
		id := claim.Namespace + "/" + claim.Name
		isProvisioning := claim.Annotations["volume.kubernetes.io/selected-node"] != "" || claim.Spec.VolumeName != ""
		if claim.Status.Phase == corev1.ClaimPending && claim.DeletionTimestamp == nil && !isProvisioning && slices.Contains(awaited, id) {
			r.add(ctx, retried{claimRetry, "/api/v1/namespaces/" + claim.Namespace + "/persistentvolumeclaims/" + claim.Name, "PersistentVolumeClaim " + id})
		}
	}
}

func (r *Retry) hasDefaultClass(ctx context.Context) bool {
	classes, _ := listAll[storagev1.StorageClass](ctx, r.api, "/apis/storage.k8s.io/v1/storageclasses") // without them, nothing is awaited
	return slices.ContainsFunc(classes, func(c storagev1.StorageClass) bool {
		return c.Annotations[kube.DefaultClassAnnotation] == "true"
	})
}

// awaitClass reports whether a claim has got a class in time.
func (r *Retry) awaitClass(ctx context.Context, path string) bool {
	hasClass := func(ctx context.Context) (bool, error) {
		var claim corev1.PersistentVolumeClaim
		return r.read(ctx, path, &claim) == nil && claim.Spec.StorageClassName != nil, nil
	}
	return wait.PollUntilContextTimeout(ctx, classInterval, classTimeout, false, hasClass) == nil
}
