package faults

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/lab/cluster"
)

// The namespaces with chronic trouble. Each affects at most one pod.
const (
	fullNamespace   = cluster.ChronicPrefix + "preview"
	hungryNamespace = cluster.ChronicPrefix + "training"
	stuckNamespace  = cluster.ChronicPrefix + "legacy"
)

// LiveIn gives a healthy lab a past. It adds chronic trouble that stays: a full quota, a pod that fits no node and a
// namespace stuck in Terminating. Then it injects and repairs some faults, and leaves their logs and restarts.
func LiveIn(ctx context.Context, lab *cluster.Lab) error {
	if err := addChronicTrouble(ctx, lab); err != nil {
		return fmt.Errorf("add chronic trouble: %w", err)
	}
	for _, f := range earlier(lab.Options) {
		if err := Inject(ctx, lab, f); err != nil {
			return err
		}
		if err := Repair(ctx, lab); err != nil {
			return err
		}
	}
	return nil
}

// earlier lists the faults in the past of a lab, as far as it has what they break.
func earlier(o cluster.Options) []Fault {
	var list []Fault
	if !o.Bare {
		list = append(list, webhookNoService)
	}
	if o.Distribution == "" && len(o.Components(cluster.Etcd)) >= 3 {
		list = append(list, etcdMemberDown)
	}
	return list
}

func addChronicTrouble(ctx context.Context, lab *cluster.Lab) error {
	client, err := lab.Client()
	if err != nil {
		return err
	}
	for _, name := range []string{fullNamespace, hungryNamespace, stuckNamespace} {
		if err := post(ctx, lab, "/api/v1/namespaces", object{"metadata": object{"name": name}}); err != nil {
			return err
		}
		if err := cluster.DefaultServiceAccount(ctx, client, name); err != nil {
			return err
		}
	}
	quotas := "/api/v1/namespaces/" + fullNamespace + "/resourcequotas"
	if err := post(ctx, lab, quotas, object{"metadata": object{"name": "one-pod"}, "spec": object{"hard": object{"pods": "1"}}}); err != nil {
		return err
	}
	// A quota has no effect until its controller has written its status.
	err = cluster.Until(ctx, effectTimeout, "the quota's status", func(ctx context.Context) error {
		q, err := client.CoreV1().ResourceQuotas(fullNamespace).Get(ctx, "one-pod", metav1.GetOptions{})
		if err == nil && len(q.Status.Used) == 0 {
			err = fmt.Errorf("quota %s has no usage yet", q.Name)
		}
		return err
	})
	if err != nil {
		return err
	}
	preview, trainer := cluster.Deployment(fullNamespace, "preview", 2, "10m"), cluster.Deployment(hungryNamespace, "trainer", 1, "10m")
	trainer.Spec.Template.Spec.Containers[0].Resources.Requests[corev1.ResourceMemory] = resource.MustParse("4Ti")
	deadline := int32(30) // so that they soon look as they would after weeks
	preview.Spec.ProgressDeadlineSeconds, trainer.Spec.ProgressDeadlineSeconds = &deadline, &deadline
	for namespace, d := range map[string]any{fullNamespace: preview, hungryNamespace: trainer} {
		if err := post(ctx, lab, "/apis/apps/v1/namespaces/"+namespace+"/deployments", d); err != nil {
			return err
		}
	}
	stuck := "/api/v1/namespaces/" + stuckNamespace
	blocker := object{"metadata": object{"name": "state", "finalizers": []string{"retired.example.org/archive"}}}
	if err := post(ctx, lab, stuck+"/configmaps", blocker); err != nil {
		return err
	}
	return remove(ctx, lab, stuck)
}

// minor are the problems that are confined to one namespace, or are standing risks.
var minor = []string{
	"replicaset-failedcreate", "pod-pending-no-condition", "kcm-namespace-stuck",
	"cert-serving-expiring", "etcd-even-or-single", "etcd-version-skew", "etcd-learner-stuck", "etcd-compaction-stalled",
	// Load that nothing suffers from yet.
	"apiserver-event-flood", "apiserver-hot-object", "apiserver-object-leak", "apiserver-reconcile-loop", "apiserver-watch-leak",
}

// Minor reports whether f need not matter more than the chronic trouble of LiveIn.
func (f Fault) Minor() bool {
	if len(f.Parts) > 0 {
		return !slices.ContainsFunc(f.Parts, func(part Fault) bool { return !part.Minor() })
	}
	return f.Want == pendingResources.Want || slices.Contains(minor, f.Want.Check)
}
