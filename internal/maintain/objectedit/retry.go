package objectedit

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/maintain/txn"
)

// retryAnnotation is set and removed again. A controller handles each update of its object at once, whereas it retries a
// rejected pod with a back-off of up to 16 minutes.
const retryAnnotation = "ktriage.dev/retry"

// A Retry makes the controllers of workloads that lack pods try again. It changes no spec.
type Retry struct {
	*Cluster
	paths, names []string
}

// A podCount is what any workload says about the number of its pods.
type podCount struct {
	Metadata metav1.ObjectMeta
	Spec     struct {
		Replicas *int
		Suspend  bool
	}
	Status struct {
		Replicas, DesiredNumberScheduled, CurrentNumberScheduled, Active int
		Conditions                                                       []metav1.Condition
	}
}

func (w podCount) lacksPods(kind string) bool {
	switch kind {
	case "DaemonSet":
		return w.Status.CurrentNumberScheduled < w.Status.DesiredNumberScheduled
	case "Job":
		hasEnded := slices.ContainsFunc(w.Status.Conditions, func(c metav1.Condition) bool { return c.Status == metav1.ConditionTrue })
		return w.Status.Active == 0 && !w.Spec.Suspend && !hasEnded
	}
	return w.Status.Replicas < *cmp.Or(w.Spec.Replicas, new(1))
}

// PlanRetry finds the workloads that lack pods, in all namespaces.
func (c *Cluster) PlanRetry(ctx context.Context) (*Retry, error) {
	r := &Retry{Cluster: c}
	for _, kind := range []string{"ReplicaSet", "StatefulSet", "DaemonSet", "Job"} {
		group, plural := "/apis/apps/v1/", strings.ToLower(kind)+"s"
		if kind == "Job" {
			group = "/apis/batch/v1/"
		}
		all, err := listAll[podCount](ctx, c.api, group+plural)
		if err != nil { // they retry by themselves, so that must not fail a plan
			c.note("could not list %s: %v", plural, err)
		}
		for _, w := range all {
			if m := w.Metadata; m.DeletionTimestamp == nil && w.lacksPods(kind) {
				r.paths = append(r.paths, group+"namespaces/"+m.Namespace+"/"+plural+"/"+m.Name)
				r.names = append(r.names, kind+" "+m.Namespace+"/"+m.Name)
			}
		}
	}
	if len(r.paths) == 0 {
		return nil, fmt.Errorf("found no workload that lacks pods: %w", txn.ErrNoChange)
	}
	return r, nil
}

// Preview implements [txn.Action].
func (r *Retry) Preview(ctx context.Context) ([]string, error) {
	return []string{
		"set and remove the annotation " + retryAnnotation + " on " + checks.List(r.names, 5),
		"their controllers then try at once to create the missing pods; no running pod restarts",
	}, nil
}

// Do implements [txn.Action].
func (r *Retry) Do(ctx context.Context) (string, error) {
	done := 0
	for i, path := range r.paths {
		err := r.annotate(ctx, path, new(time.Now().UTC().Format(time.RFC3339Nano)))
		if err == nil {
			done++
			err = r.annotate(ctx, path, nil)
		}
		if err != nil {
			r.note("%s: %v", r.names[i], err)
		}
	}
	return fmt.Sprintf("%d of %s asked to retry", done, checks.Count(len(r.paths), "workload")), nil
}

// annotate removes the annotation if the value is nil.
func (r *Retry) annotate(ctx context.Context, path string, value *string) error {
	patch := document{"metadata": document{"annotations": document{retryAnnotation: value}}}
	var reply []byte
	return r.kube.Request(ctx, http.MethodPatch, path, "application/merge-patch+json", asJSON, patch, &reply)
}
