package objectedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/ktriage/ktriage/checks"
)

// A workload is what a Deployment, a StatefulSet and a DaemonSet say of their pods.
type workload struct {
	Kind     string
	Metadata metav1.ObjectMeta
	Spec     struct {
		Replicas        *int
		Parallelism     *int // of a Job
		Paused, Suspend bool
		Strategy        map[string]any
		Selector        *metav1.LabelSelector
		Template        any
		UpdateStrategy  struct {
			Type          string
			RollingUpdate struct {
				Partition int
				MaxSurge  intstr.IntOrString
			}
		}

		PersistentVolumeClaimRetentionPolicy struct{ WhenScaled string }
	}
	Status struct {
		UpdateRevision                                                                          string
		ObservedGeneration                                                                      int64
		Replicas, UpdatedReplicas, AvailableReplicas                                            int
		DesiredNumberScheduled, CurrentNumberScheduled, UpdatedNumberScheduled, NumberAvailable int

		Active int // of a Job
	}
}

// workloadOf returns nil for any other object.
func workloadOf(d document) *workload {
	var w workload
	if meta(d).GetAPIVersion() != "apps/v1" || convert(d, &w) != nil || !slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet"}, w.Kind) {
		return nil
	}
	return &w
}

// pod returns the template as a pod with the workload's name.
func (w *workload) pod() *corev1.Pod {
	var p corev1.Pod
	_ = convert(w.Spec.Template, &p) // the API server has validated it
	p.Namespace, p.Name = w.Metadata.Namespace, w.Metadata.Name
	return &p
}

func (w *workload) available() int { return w.Status.AvailableReplicas + w.Status.NumberAvailable }

func (w *workload) desired() int { return *cmp.Or(w.Spec.Replicas, &w.Status.DesiredNumberScheduled) }

func (w *workload) updated() int { return w.Status.UpdatedReplicas + w.Status.UpdatedNumberScheduled }

func (w *workload) existing() int {
	return w.Status.Replicas + w.Status.CurrentNumberScheduled + w.Status.Active
}

func (w *workload) complete() bool {
	return w.available() >= w.desired() && w.updated() >= w.desired() && w.existing() <= w.desired()
}

// releasesTemplate reports whether pods may start with a template that old had, but kept from running.
func (w *workload) releasesTemplate(old *workload) bool {
	was, is := old.Spec.UpdateStrategy, w.Spec.UpdateStrategy
	resumes := (old.Spec.Paused && !w.Spec.Paused) || (was.Type == "OnDelete" && is.Type != "OnDelete")
	scalesFromZero := old.desired() == 0 && w.desired() > 0
	return resumes || scalesFromZero || is.RollingUpdate.Partition < was.RollingUpdate.Partition
}

// rolls reports whether the controller replaces the pods of old.
func (w *workload) rolls(old *workload) bool {
	hasOutdatedPods := old.updated() < old.existing()-w.Spec.UpdateStrategy.RollingUpdate.Partition
	resumes := (old.Spec.Paused && !old.complete()) || (w.releasesTemplate(old) && hasOutdatedPods)
	return !w.Spec.Paused && w.Spec.UpdateStrategy.Type != "OnDelete" &&
		(!equal(w.Spec.Template, old.Spec.Template) || resumes)
}

// isRecreated reports whether a Deployment or a StatefulSet stops all its pods at once.
func (w *workload) isRecreated() bool {
	return w.Spec.Strategy["type"] == "Recreate" || w.Spec.UpdateStrategy.Type == "Recreate"
}

// disturbance says what an edit does to the running replicas.
func (w *workload) disturbance(old *workload) string {
	running, stop := old.available(), max(0, old.available()-w.desired())
	switch {
	case w.rolls(old) && w.isRecreated() && running > 0:
		return "stops " + checks.Count(running, "running replica") + " before any new pod starts, because the strategy is Recreate"
	case w.rolls(old) && stop > 0:
		return fmt.Sprintf("stops %d and restarts %d of %s", stop, running-stop, checks.Count(running, "running replica"))
	case w.rolls(old) && running > 0:
		return "restarts " + checks.Count(running, "running replica")
	case stop > 0:
		return fmt.Sprintf("stops %d of %s", stop, checks.Count(running, "running replica"))
	case !w.rolls(old) && !equal(w.Spec.Template, old.Spec.Template):
		return "restarts no replica: the rollout is paused or OnDelete, so the new template is not tried"
	}
	return noDisturbance
}

const noDisturbance = "restarts no running replica"

// A rollout follows a workload from before its edit.
type rollout struct {
	old     *workload
	pods    map[types.UID]bool // from before the edit
	unready []string           // their names
	nodes   []string           // of the ready ones
	// crashesLate says that one of them has ended after more than its start. A new pod may look well for as long.
	crashesLate bool
}

func (a api) startRollout(ctx context.Context, w *workload) (*rollout, error) {
	r := &rollout{old: w, pods: map[types.UID]bool{}}
	err := a.eachPod(ctx, w, func(p *corev1.Pod) {
		r.crashesLate = r.crashesLate || slices.ContainsFunc(p.Status.ContainerStatuses, hasEndedLate)
		if r.pods[p.UID] = true; trouble(p) != "" {
			r.unready = append(r.unready, p.Name)
		} else {
			r.nodes = append(r.nodes, p.Spec.NodeName)
		}
	})
	return r, err
}

// hasEndedLate allows for timestamps that have whole seconds.
func hasEndedLate(c corev1.ContainerStatus) bool {
	run := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
	return run != nil && !run.StartedAt.IsZero() && run.FinishedAt.Sub(run.StartedAt.Time) > time.Second
}

// progress is the state of a rollout.
type progress struct {
	ready    int    // new pods
	waiting  string // what is incomplete; empty once nothing is
	complete bool   // all replicas are updated and available
	err      error  // why it cannot stay like this
	// obstacle is set if err is about new pods, and the kubelet refuses to start each of them.
	obstacle *obstacle

	workload *workload     // as it is now, if a rollout is followed
	pods     []*corev1.Pod // of that workload
	bound    bool          // the object is a bound volume
}

// follow judges the workload as it is now.
func (a api) follow(ctx context.Context, r *rollout, w *workload) (p progress) {
	p.workload = w
	var unready []string
	var obstacles []obstacle
	err := a.eachPod(ctx, w, func(pod *corev1.Pod) {
		p.pods = append(p.pods, pod)
		switch why := trouble(pod); {
		case r.pods[pod.UID]:
		case why == "":
			p.ready++
		default:
			unready = append(unready, pod.Name+" ("+why+")")
			if o, isBlocked := obstacleOf(pod); isBlocked {
				obstacles = append(obstacles, o)
			}
		}
	})
	floor, grows := min(r.old.available(), w.desired()), w.desired() > r.old.desired()
	switch {
	case err != nil:
		p.err = err
	case w.complete() && len(unready) == 0:
		p.complete = true
		return p
	case len(unready) > 0 && (p.ready == 0 || len(unready) > len(r.unready)):
		p.err = errors.New("new pods are not ready: " + checks.List(unready, 2))
		if len(obstacles) == len(unready) {
			p.obstacle = leastCertain(obstacles)
		}
	case w.available() < floor:
		p.err = fmt.Errorf("available replicas fell from %d to %d", r.old.available(), w.available())
	case !w.rolls(r.old) && !grows:
		return p
	case p.ready == 0 && w.Kind == "StatefulSet" && !w.isRecreated() && len(r.unready) > 0:
		p.waiting = "the new template is untried: a StatefulSet waits for pod " + r.unready[0] + ", which was not ready before; delete that pod"
		return p
	case p.ready == 0:
		p.err = errors.New("no new pod was created")
	}
	p.waiting = fmt.Sprintf("the rollout is incomplete: %d of %d replicas are available, and %d were before", w.available(), w.desired(), r.old.available())
	return p
}

// unstick deletes the pods of a withdrawn revision that are not ready. A StatefulSet would wait for them for ever: see
// "Forced rollback" in its documentation.
func (a api) unstick(ctx context.Context, w *workload, revision string) (deleted []string, err error) {
	if revision == "" || revision == w.Status.UpdateRevision {
		return nil, nil
	}
	listed := a.eachPod(ctx, w, func(p *corev1.Pod) {
		if err == nil && trouble(p) != "" && p.Labels[appsv1.StatefulSetRevisionLabel] == revision && metav1.IsControlledBy(p, &w.Metadata) {
			if _, err = a.send(ctx, http.MethodDelete, "/api/v1/namespaces/"+p.Namespace+"/pods/"+p.Name, metav1.NewPreconditionDeleteOptions(string(p.UID))); err == nil {
				deleted = append(deleted, p.Name)
			}
		}
	})
	return deleted, cmp.Or(listed, err)
}

// eachPod visits the workload's pods that are neither finished nor being deleted.
func (a api) eachPod(ctx context.Context, w *workload, visit func(*corev1.Pod)) error {
	selector, err := metav1.LabelSelectorAsSelector(w.Spec.Selector)
	if err != nil {
		return err
	}
	query := url.Values{"labelSelector": {selector.String()}, "fieldSelector": {"status.phase!=Failed,status.phase!=Succeeded"}, "limit": {"250"}}
	err = listPages(ctx, a, "/api/v1/namespaces/"+w.Metadata.Namespace+"/pods", query, asJSON, func(p corev1.Pod) {
		if p.DeletionTimestamp == nil {
			visit(&p)
		}
	})
	if err != nil {
		return fmt.Errorf("list its pods: %w", err)
	}
	return nil
}

// trouble returns why a pod is not ready, or "".
func trouble(p *corev1.Pod) string {
	why := string(p.Status.Phase)
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
			return ""
		}
		why = cmp.Or(c.Reason, why)
	}
	for _, c := range slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses) {
		if c.State.Waiting != nil {
			why = cmp.Or(c.State.Waiting.Reason, why)
		}
	}
	return cmp.Or(why, "Pending")
}
