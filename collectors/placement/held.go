package placement

import (
	"iter"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// goneAfter is how long after its cordon a program without a pod counts as gone (a heuristic).
// A reboot that it has ordered can still come until then.
const goneAfter = 10 * time.Minute

// A Hold is a program's claim on a node that it has closed.
type Hold struct {
	kube.Closer
	// Budget is the PodDisruptionBudget that blocks the node's drain, as NAMESPACE/NAME, if any.
	Budget string
}

// HeldNodes returns the nodes that a program has closed, unless that program is gone.
// A program that is stuck keeps its hold: reopening the node would unblock its drain, and it would reboot a full node.
func (w World) HeldNodes() map[string]Hold {
	held := map[string]Hold{}
	for _, c := range kube.Closers {
		mayRun, worksOn := w.podsOf(c)
		for _, node := range w.SeenNodes {
			if isClosed := c.Marks(node) || (node.Spec.Unschedulable && worksOn[node.Name]); !isClosed {
				continue
			}
			hold := Hold{Closer: c, Budget: w.blockingBudget(node.Name)}
			cordoned := kube.CordonEntry(node).Time
			isRecent := cordoned.IsZero() || w.At.Sub(cordoned.Time) < goneAfter
			if mayRun || (isRecent && hold.Budget == "") { // it has ordered no reboot if its drain could not finish
				held[node.Name] = hold
			}
		}
	}
	return held
}

// AbandonedNodes returns the nodes that a program has cordoned for a reboot or an upgrade, and that it will not reopen
// because it is gone. It leaves out a node from which a pod is being evicted.
func (w World) AbandonedNodes() map[string]bool {
	abandoned, held := map[string]bool{}, w.HeldNodes()
	for _, node := range w.SeenNodes {
		hasCordoned := func(c kube.Closer) bool {
			return c.Purpose.EndsByItself() && c.Pod != "" && c.Pod == kube.CordonEntry(node).Manager && c.Marks(node)
		}
		if _, isHeld := held[node.Name]; !isHeld && slices.ContainsFunc(kube.Closers, hasCordoned) {
			abandoned[node.Name] = true
		}
	}
	for spec, pod := range w.placed() {
		if spec.DeletionTimestamp != nil {
			delete(abandoned, pod.Node)
		}
	}
	return abandoned
}

// podsOf reports whether a program may be running, and returns the nodes that its pods name.
func (w World) podsOf(c kube.Closer) (mayRun bool, worksOn map[string]bool) {
	_, isUnread := w.Unread[fit.Pods]
	mayRun, worksOn = c.Pod == "" || isUnread || w.SomePods, map[string]bool{}
	for _, pod := range w.placed() {
		mayRun = mayRun || strings.Contains(pod.Name, c.Pod)
		if node := pod.Labels[c.NodeLabel]; node != "" {
			worksOn[node] = true
		}
	}
	return mayRun, worksOn
}

// blockingBudget returns a disruption budget that forbids the eviction of a pod on a node, or "".
func (w World) blockingBudget(node string) string {
	for _, budget := range w.PodDisruptionBudgets {
		selector, err := metav1.LabelSelectorAsSelector(budget.Spec.Selector)
		if err != nil || budget.Status.DisruptionsAllowed > 0 {
			continue
		}
		for spec, pod := range w.placed() {
			isOfDaemonSet := slices.ContainsFunc(spec.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == "DaemonSet" })
			isEvictable := spec.DeletionTimestamp == nil && !isOfDaemonSet
			if pod.Node == node && spec.Namespace == budget.Namespace && isEvictable && selector.Matches(pod.Labels) {
				return budget.Namespace + "/" + budget.Name
			}
		}
	}
	return ""
}

// placed yields each pod that has a node, after what it has in common with others.
func (w World) placed() iter.Seq2[*corev1.Pod, fit.Placed] {
	return func(yield func(*corev1.Pod, fit.Placed) bool) {
		for _, p := range w.Pods {
			if p.Spec.NodeName != "" && !yield(p, fit.Placed{Name: p.Name, Node: p.Spec.NodeName, Labels: labels.Set(p.Labels)}) {
				return
			}
		}
		for _, alike := range w.Alike {
			for _, one := range alike.Each {
				if !yield(alike.Pod, one) {
					return
				}
			}
		}
	}
}
