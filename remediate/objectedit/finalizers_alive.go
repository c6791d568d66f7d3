package objectedit

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

const (
	// leaseClockSkew allows for the difference between this machine's clock and that of a Lease's holder.
	leaseClockSkew = 30 * time.Second
	// longestBackOff is that of a controller's workqueue, 1000 s.
	longestBackOff = 17 * time.Minute
)

func errAlive(finalizer, sign string) error {
	refusal := fmt.Errorf("the controller of the finalizer %s seems to be running: %s", finalizer, sign)
	return usererr.Hint(refusal, "wait for its cleanup, or correct the error in its log")
}

// checkControllersGone refuses if the controller of a finalizer is alive, or if that cannot be told.
func (a api) checkControllersGone(ctx context.Context, finalizers []string) error {
	running, err := a.running(ctx)
	if err != nil {
		return fmt.Errorf("cannot tell whether the finalizer's controller is running: %w", err)
	}
	for _, name := range finalizers {
		if sign := running.SignOfLife(name); sign != "" {
			return errAlive(name, sign)
		}
	}
	return nil
}

// running lists the Leases that are held, and the pods that are ready.
func (a api) running(ctx context.Context) (r addon.Running, _ error) {
	query := url.Values{"limit": {"500"}, "fieldSelector": {"metadata.namespace!=kube-node-lease"}}
	err := listPages(ctx, a, "/apis/coordination.k8s.io/v1/leases", query, asJSON, func(l coordinationv1.Lease) {
		s := l.Spec
		if s.HolderIdentity == nil || *s.HolderIdentity == "" || s.RenewTime == nil || s.LeaseDurationSeconds == nil {
			return
		}
		if time.Since(s.RenewTime.Time) <= time.Duration(*s.LeaseDurationSeconds)*time.Second+leaseClockSkew {
			r.Leases = append(r.Leases, l.Namespace+"/"+l.Name)
		}
	})
	if err != nil {
		return r, fmt.Errorf("list the Leases: %w", err)
	}
	type pod struct {
		Metadata metav1.ObjectMeta
		Status   struct{ Conditions []metav1.Condition }
	}
	isReady := func(c metav1.Condition) bool { return c.Type == "Ready" && c.Status == metav1.ConditionTrue }
	err = listPages(ctx, a, "/api/v1/pods", url.Values{"limit": {"250"}}, asJSON, func(p pod) {
		if slices.ContainsFunc(p.Status.Conditions, isReady) {
			r.Pods = append(r.Pods, p.Metadata.Namespace+"/"+p.Metadata.Name)
		}
	})
	if err != nil {
		return r, fmt.Errorf("list the pods: %w", err)
	}
	return r, nil
}

// activeManager returns the field manager that has added one of the finalizers, if it has lately updated the deleted object.
// That also shows a controller that runs under another name, or outside the cluster.
func activeManager(o metav1.Object, finalizers []string) string {
	entries := o.GetManagedFields()
	for _, owner := range entries {
		isOwned := func(name string) bool {
			return owner.FieldsV1 != nil && bytes.Contains(owner.FieldsV1.GetRawBytes(), []byte(`"v:\"`+name+`\""`))
		}
		isRecent := func(e metav1.ManagedFieldsEntry) bool {
			return e.Manager == owner.Manager && o.GetDeletionTimestamp().Before(e.Time) && time.Since(e.Time.Time) < longestBackOff
		}
		if slices.ContainsFunc(finalizers, isOwned) && slices.ContainsFunc(entries, isRecent) {
			return owner.Manager
		}
	}
	return ""
}
