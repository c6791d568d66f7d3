package objectedit

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/checks"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// The limits of the wait for the controllers. Tests shorten them.
var (
	// backlogPause is the least time between two counts.
	backlogPause = time.Second
	// backlogStall is how long the backlog may stay as it is. After an outage, the controller manager first has to fill its caches.
	backlogStall = time.Minute
	// backlogLimit is enough for about 6000 objects at the controllers' default rate of 20 requests a second.
	backlogLimit = 5 * time.Minute
)

// A backlog is what the controllers still have to write about the selected Jobs. Each write leaves an old revision in etcd,
// which an earlier compaction does not remove.
type backlog struct {
	// pods are those of deleted Jobs. The API server writes a pod once more before it deletes it.
	pods int
	// jobs wait for a status update, as do all that were created or have ended while etcd rejected writes.
	jobs int
}

func (b backlog) size() int { return b.pods + b.jobs }

func (b backlog) String() string {
	var parts []string
	if b.pods > 0 {
		parts = append(parts, "delete "+checks.Count(b.pods, "pod"))
	}
	if b.jobs > 0 {
		parts = append(parts, "update "+checks.Count(b.jobs, "Job"))
	}
	return strings.Join(parts, " and ")
}

// awaitBacklog waits until the controllers have no backlog, and returns how the wait has ended.
// It does not fail: the Jobs are deleted in any case, and a compaction frees their space.
func (p *Pruning) awaitBacklog(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, backlogLimit)
	defer cancel()
	var controllers leaseWatch
	counter := backlogCounter{Pruning: p}
	var left backlog
	state := "what the controllers still have to write is unknown"
	advanced := time.Now()
	for {
		began := time.Now()
		now, err := counter.count(ctx)
		lease := controllers.look(ctx, p.api)
		// A mere wait follows the end of the alarm, so the controller manager is about to return.
		isReturning := lease == leaseExpired && p.selection.WaitOnly
		switch {
		case writer.IsForbidden(err):
			return fmt.Sprintf("did not wait for the controllers: %v", err)
		case err != nil: // the API server may still be recovering
		case now.size() == 0 && isReturning:
			state = "the controller manager has not renewed its Lease yet"
		case now.size() == 0:
			return "the pods of the deleted Jobs are gone, and the status of the other Jobs is up to date"
		case now != left:
			if left.size() == 0 {
				p.note("waiting for the controllers to %s", now)
			}
			left, advanced = now, time.Now()
			state = "the controllers still have to " + left.String()
		}
		if lease != leaseRenewed && !isReturning {
			return state + ", but the controller manager does not renew its Lease, as during etcd's NOSPACE alarm"
		}
		if time.Since(advanced) > backlogStall {
			return state + "; stopped waiting after " + checks.Span(backlogStall) + " without progress"
		}
		select {
		case <-ctx.Done():
			return state + "; stopped waiting, and they go on in the background"
		case <-time.After(max(backlogPause, 4*time.Since(began))): // large lists must not keep the API server busy
		}
	}
}

// A backlogCounter leaves out the Jobs that appear after its first count, because a client may keep creating them.
type backlogCounter struct {
	*Pruning
	// firstJobs is nil until the first count.
	firstJobs map[types.UID]bool
}

func (c *backlogCounter) count(ctx context.Context) (b backlog, _ error) {
	// The pods come first, or those of a new Job would seem to have lost their owner.
	podsOf, err := c.countPods(ctx)
	if err != nil {
		return b, fmt.Errorf("list pods: %w", err)
	}
	jobs := map[types.UID]bool{}
	err = listPages(ctx, c.api, c.resource.path(c.selection.Namespace), url.Values{"limit": {"100"}}, asJSON, func(job prunable) {
		jobs[job.UID] = true
		delete(podsOf, job.UID)
		isNew := c.firstJobs != nil && !c.firstJobs[job.UID]
		if !isNew && c.isSelected(job) && job.awaitsStatus() {
			b.jobs++
		}
	})
	if err != nil {
		return b, fmt.Errorf("list Jobs: %w", err)
	}
	if c.firstJobs == nil {
		c.firstJobs = jobs
	}
	for _, pods := range podsOf {
		b.pods += pods
	}
	return b, nil
}

// countPods returns the number of pods of each Job whose name fits the selection.
func (c *backlogCounter) countPods(ctx context.Context) (map[types.UID]int, error) {
	podsOf := map[types.UID]int{}
	pods := resource{metav1.APIResource{Name: "pods", Namespaced: true}, corev1.SchemeGroupVersion}
	return podsOf, listPages(ctx, c.api, pods.path(c.selection.Namespace), url.Values{"limit": {"500"}}, asMetadataList, func(pod metav1.PartialObjectMetadata) {
		owner := metav1.GetControllerOf(&pod)
		if owner == nil || owner.Kind != "Job" || !strings.HasPrefix(owner.APIVersion, "batch/") {
			return
		}
		if strings.HasPrefix(owner.Name, c.selection.Prefix) && strings.HasPrefix(owner.Name, c.selection.CronJob) {
			podsOf[owner.UID]++
		}
	})
}

// awaitsStatus reports whether the Job controller is about to write a Job. It has not started the Job, or has only announced its end.
func (o prunable) awaitsStatus() bool {
	hasOtherController := o.Spec.ManagedBy != "" && o.Spec.ManagedBy != batchv1.JobControllerName
	if o.hasEnded() || o.Spec.Suspend || hasOtherController {
		return false
	}
	return o.Status.StartTime == nil || o.hasCondition(batchv1.JobSuccessCriteriaMet) || o.hasCondition(batchv1.JobFailureTarget)
}

const controllersLease = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager"

// A leaseState says whether the controller manager works.
type leaseState int

const (
	leaseRenewed leaseState = iota // or it cannot be read
	leaseExpired                   // and no renewal was seen
	leaseLapsed                    // after a renewal was seen
)

// A leaseWatch follows the Lease of the controller manager, which runs the garbage collector and the Job controller.
type leaseWatch struct {
	// renewal is by the holder's clock. changed is when it was seen to change, by this machine's clock.
	renewal, changed time.Time
}

func (w *leaseWatch) look(ctx context.Context, a api) leaseState {
	var lease coordinationv1.Lease
	if err := a.read(ctx, controllersLease, &lease); err != nil || lease.Spec.RenewTime == nil || lease.Spec.LeaseDurationSeconds == nil {
		return leaseRenewed
	}
	renewal, duration := lease.Spec.RenewTime.Time, time.Duration(*lease.Spec.LeaseDurationSeconds)*time.Second
	if !w.renewal.IsZero() && !renewal.Equal(w.renewal) {
		w.changed = time.Now()
	}
	w.renewal = renewal
	switch hasSeenRenewal := !w.changed.IsZero(); {
	case hasSeenRenewal && time.Since(w.changed) > duration:
		return leaseLapsed
	case !hasSeenRenewal && time.Since(renewal) > duration+leaseClockSkew:
		return leaseExpired
	}
	return leaseRenewed
}
