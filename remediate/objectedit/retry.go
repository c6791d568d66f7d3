package objectedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/remediate/txn"
)

// retryAnnotation is set and removed again. A controller handles each update of its object at once, whereas it retries a
// rejected pod with a back-off of up to 16 minutes, and the deletion of a namespace with one of up to a minute.
const retryAnnotation = "ktriage.dev/retry"

// A Retry makes controllers try again: those of workloads with rejected pods, of namespaces whose deletion has failed, and of
// the claims that pods wait for. It changes no spec.
type Retry struct {
	*Cluster
	objects []retried
}

// A retried is one object of a retry.
type retried struct {
	kind       retryKind
	path, name string
}

// A retryKind says what is tried again.
type retryKind int

const (
	workloadRetry retryKind = iota
	namespaceRetry
	claimRetry
)

var retryEffects = []string{
	workloadRetry:  "the workloads' controllers then try at once to create the missing pods; no running pod restarts",
	namespaceRetry: "the deletion of each Terminating namespace, with all that is in it, then goes on without its wait of up to a minute",
	claimRetry:     "a claim without a class then gets the default one at once, and the scheduler tries its pods again",
}

func (r *Retry) has(kind retryKind) bool {
	return slices.ContainsFunc(r.objects, func(o retried) bool { return o.kind == kind })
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
		ObservedGeneration                                               int64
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

// isRejected reports whether the API server has rejected the workload's pods. Only a ReplicaSet has a condition for that.
func (w podCount) isRejected(failedCreate map[types.UID]bool) bool {
	return failedCreate[w.Metadata.UID] || slices.ContainsFunc(w.Status.Conditions, func(c metav1.Condition) bool {
		return c.Type == "ReplicaFailure" && c.Status == metav1.ConditionTrue
	})
}

// lacksPodsInSilence reports whether a workload lacks pods, although its status does not show that. A controller without
// its permissions can write neither a status nor an Event. livePods may be nil.
func (w podCount) lacksPodsInSilence(kind string, livePods map[types.UID]int) bool {
	live := livePods[w.Metadata.UID]
	switch {
	case livePods == nil:
		return false
	case kind != "Job" && w.Status.ObservedGeneration < w.Metadata.Generation:
		// For any other kind that has pods, the retry could start a rollout that the operator has not seen.
		return (kind == "ReplicaSet" || live == 0) && live < *cmp.Or(w.Spec.Replicas, new(1))
	}
	return !w.Spec.Suspend && live < w.Status.Replicas+w.Status.CurrentNumberScheduled+w.Status.Active
}

// mostCountedPods keeps the count to one request.
const mostCountedPods = 5000

// countPods returns how many pods each controller has. It returns nil if it cannot count them all.
func (c *Cluster) countPods(ctx context.Context) map[types.UID]int {
	var page metav1.PartialObjectMetadataList
	path := "/api/v1/pods?limit=" + strconv.Itoa(mostCountedPods)
	if err := c.kube.Request(ctx, http.MethodGet, path, "", asMetadataList, nil, &page); err != nil || page.Continue != "" {
		return nil
	}
	counts := map[types.UID]int{}
	for _, p := range page.Items {
		if owner := metav1.GetControllerOf(&p); owner != nil && p.DeletionTimestamp == nil {
			counts[owner.UID]++
		}
	}
	return counts
}

// PlanRetry finds the workloads that lack pods because those were rejected, in all namespaces.
// What it cannot read is left out and fails no plan, because controllers retry by themselves.
func (c *Cluster) PlanRetry(ctx context.Context) (*Retry, error) {
	r := &Retry{Cluster: c}
	failedCreate := map[types.UID]bool{}
	query := url.Values{"limit": {"500"}, "fieldSelector": {"reason=FailedCreate"}}
	err := listPages(ctx, c.api, "/api/v1/events", query, asJSON, func(e corev1.Event) {
		if e.Namespace == e.InvolvedObject.Namespace {
			failedCreate[e.InvolvedObject.UID] = true
		}
	})
	if err != nil {
		c.note("could not list the Events: %v", err)
	}
	livePods := c.countPods(ctx)
	for _, kind := range []string{"ReplicaSet", "StatefulSet", "DaemonSet", "Job"} {
		group, plural := "/apis/apps/v1/", strings.ToLower(kind)+"s"
		if kind == "Job" {
			group = "/apis/batch/v1/"
		}
		all, err := listAll[podCount](ctx, c.api, group+plural)
		if err != nil {
			c.note("could not list %s: %v", plural, err)
		}
		for _, w := range all {
			m := w.Metadata
			waits := (w.lacksPods(kind) && w.isRejected(failedCreate)) || w.lacksPodsInSilence(kind, livePods)
			if m.DeletionTimestamp != nil || !waits {
				continue
			}
			r.add(ctx, retried{workloadRetry, group + "namespaces/" + m.Namespace + "/" + plural + "/" + m.Name, kind + " " + m.Namespace + "/" + m.Name})
		}
	}
	namespaces, err := listAll[corev1.Namespace](ctx, c.api, "/api/v1/namespaces")
	if err != nil {
		c.note("could not list namespaces: %v", err)
	}
	for _, n := range namespaces {
		if n.DeletionTimestamp != nil && slices.ContainsFunc(n.Status.Conditions, isFailedDeletion) {
			r.add(ctx, retried{namespaceRetry, "/api/v1/namespaces/" + n.Name, "Namespace " + n.Name})
		}
	}
	r.addClaims(ctx)
	if len(r.objects) == 0 {
		return nil, fmt.Errorf("found no workload with rejected pods to retry: %w", txn.ErrNoChange)
	}
	return r, nil
}

func isFailedDeletion(c corev1.NamespaceCondition) bool {
	isFailure := c.Type == corev1.NamespaceDeletionDiscoveryFailure || c.Type == corev1.NamespaceDeletionContentFailure
	return isFailure && c.Status == corev1.ConditionTrue
}

func (r *Retry) add(ctx context.Context, o retried) {
	if err := r.checkSpecStays(ctx, o.path); err != nil {
		r.note("%s is left to retry by itself: %v", o.name, err)
		return
	}
	r.objects = append(r.objects, o)
}

// checkSpecStays makes the patch as a dry run. A mutating webhook or policy that is newer than a workload changes
// its pod template at any write, which starts a rollout.
func (r *Retry) checkSpecStays(ctx context.Context, path string) error {
	before, err := r.send(ctx, http.MethodGet, path, nil)
	if err != nil {
		return err
	}
	after, err := r.annotate(ctx, path+dryRun, new("dry-run"))
	switch {
	case err != nil:
		return fmt.Errorf("dry run: %w", err)
	case !reflect.DeepEqual(before["spec"], after["spec"]):
		return errors.New("admission would change its spec")
	}
	return nil
}

// Preview implements [txn.Action].
func (r *Retry) Preview(ctx context.Context) ([]string, error) {
	var names []string
	for _, o := range r.objects {
		names = append(names, o.name)
	}
	lines := []string{"set and remove the annotation " + retryAnnotation + " on " + checks.List(names, 5)}
	for kind, effect := range retryEffects {
		if r.has(retryKind(kind)) {
			lines = append(lines, effect)
		}
	}
	return lines, nil
}

// Do implements [txn.Action].
func (r *Retry) Do(ctx context.Context) (string, error) {
	done := 0
	awaitsClasses := r.has(claimRetry) && r.hasDefaultClass(ctx)
	for _, o := range r.objects {
		err := r.checkSpecStays(ctx, o.path) // a policy may have come while the question waited
		if err == nil {
			_, err = r.annotate(ctx, o.path, new(time.Now().UTC().Format(time.RFC3339Nano)))
		}
		if err == nil {
			done++
			if o.kind == claimRetry && awaitsClasses {
				awaitsClasses = r.awaitClass(ctx, o.path) // a controller that is down would cost the same wait for each claim
			}
			_, err = r.annotate(context.WithoutCancel(ctx), o.path, nil) // the request has its own timeout
		}
		if err != nil {
			r.note("%s: %v", o.name, err)
		}
	}
	return fmt.Sprintf("%d of %s asked to retry", done, checks.Count(len(r.objects), "object")), nil
}

// annotate removes the annotation if the value is nil.
func (r *Retry) annotate(ctx context.Context, path string, value *string) (document, error) {
	patch := document{"metadata": document{"annotations": document{retryAnnotation: value}}}
	var reply []byte
	if err := r.kube.Request(ctx, http.MethodPatch, path, "application/merge-patch+json", asJSON, patch, &reply); err != nil {
		return nil, err
	}
	return decode(reply)
}
