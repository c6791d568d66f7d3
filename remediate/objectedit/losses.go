package objectedit

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/checks"
	writer "github.com/ktriage/ktriage/remediate/live"
	"github.com/ktriage/ktriage/remediate/txn"
)

// irreplaceable says why deleting a pod loses something, or returns "".
func irreplaceable(p *corev1.Pod) string {
	switch {
	case p.Annotations[corev1.MirrorPodAnnotationKey] != "":
	case metav1.GetControllerOf(p) == nil:
		return "no controller"
	case hasLocalData(p):
		return "data in emptyDir or ephemeral volumes"
	}
	return ""
}

func hasLocalData(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.EmptyDir != nil || v.Ephemeral != nil })
}

// localDataNote warns of a change that stops a workload's pods with local data, or returns "".
func localDataNote(now, next document) string {
	old, w := podOwnerOf(now), podOwnerOf(next)
	if old == nil || w == nil || old.existing() == 0 || !hasLocalData(old.pod()) {
		return ""
	}
	w.Status = old.Status
	if replacesPods := workloadOf(now) != nil && w.rolls(old); replacesPods || w.desired() < old.desired() {
		return "each pod that stops loses the data in its emptyDir and ephemeral volumes, which no rollback restores"
	}
	return ""
}

func hasEnded(p *corev1.Pod) bool {
	return p.Status.Phase == corev1.PodFailed || p.Status.Phase == corev1.PodSucceeded
}

// guardPods refuses an edit that can delete pods other than a workload's own, or whose effect on them cannot be seen.
// For an undo it warns, because that only brings back what the cluster had.
func (a api) guardPods(ctx context.Context, now, next document, d txn.Direction) (notes []string, _ error) {
	if now == nil || next == nil {
		return nil, nil
	}
	for _, guard := range []func(context.Context, document, document) (string, error){a.adoption, a.preemption} {
		switch loss, err := guard(ctx, now, next); {
		case loss != "" && d == txn.Forward:
			return nil, fmt.Errorf("this edit %s; that cannot be undone, so use kubectl if it is intended", loss)
		case err != nil && d == txn.Forward:
			return nil, fmt.Errorf("cannot tell whether this edit makes Kubernetes delete other pods: %w", err)
		case loss != "":
			notes = append(notes, "the undo "+loss)
		case err != nil:
			notes = append(notes, "could not check whether this makes Kubernetes delete other pods: "+err.Error())
		}
	}
	return notes, nil
}

// maxBarePods limits the pods without a controller that are followed, since each takes a request.
const maxBarePods = 100

// An inventory has the running pods that an edit could lose, from before its first write.
type inventory struct {
	own  []*corev1.Pod // of the edited workload, with local data
	bare []*corev1.Pod // without a controller
}

// takeInventory looks only for the kinds that start or stop pods. It reads one page of other pods, as the API server may be overloaded.
func (a api) takeInventory(ctx context.Context, d document) *inventory {
	inv, w := &inventory{}, podOwnerOf(d)
	if w == nil && kindOf(d) != "Node" && kindOf(d) != "Pod" {
		return inv
	}
	if w != nil {
		_ = a.eachPod(ctx, w, func(p *corev1.Pod) { // the preview has listed them
			if hasLocalData(p) && p.Status.Phase == corev1.PodRunning && metav1.GetControllerOf(p) != nil {
				inv.own = append(inv.own, p)
			}
		})
	}
	const running = "/pods?limit=500&fieldSelector=status.phase%3DRunning"
	var page struct{ Items []*corev1.Pod }
	if namespace := meta(d).GetNamespace(); a.read(ctx, "/api/v1"+running, &page) != nil && namespace != "" {
		_ = a.read(ctx, "/api/v1/namespaces/"+namespace+running, &page) // Losses makes no claim about unseen pods
	}
	for _, p := range page.Items {
		if metav1.GetControllerOf(p) == nil && p.DeletionTimestamp == nil && len(inv.bare) < maxBarePods {
			inv.bare = append(inv.bare, p)
		}
	}
	return inv
}

// Losses implements [txn.LossReporter].
func (e *Edit) Losses(ctx context.Context) (losses []string) {
	if e.inventory == nil {
		return nil
	}
	report := func(what string, pods []string, err error) {
		if len(pods) > 0 {
			losses = append(losses, what+": "+checks.List(pods, 5))
		}
		if err != nil {
			e.note("could not check whether pods were lost: %v", err)
		}
	}
	replaced, err := e.replacedPods(ctx)
	report("the data in the emptyDir and ephemeral volumes of these deleted pods is gone", replaced, err)
	gone, err := e.goneBarePods(ctx)
	report("these pods were deleted or failed during the edit, and no controller recreates them", gone, err)
	return losses
}

func (e *Edit) replacedPods(ctx context.Context) (names []string, _ error) {
	if len(e.inventory.own) == 0 {
		return nil, nil
	}
	running := map[types.UID]bool{}
	if err := e.eachPod(ctx, podOwnerOf(e.last().either()), func(p *corev1.Pod) { running[p.UID] = true }); err != nil {
		return nil, err
	}
	for _, p := range e.inventory.own {
		if !running[p.UID] {
			names = append(names, p.Namespace+"/"+p.Name)
		}
	}
	return names, nil
}

func (e *Edit) goneBarePods(ctx context.Context) (names []string, _ error) {
	for _, was := range e.inventory.bare {
		var p corev1.Pod
		if err := e.read(ctx, "/api/v1/namespaces/"+was.Namespace+"/pods/"+was.Name, &p); err != nil && writer.StatusCode(err) != http.StatusNotFound {
			return names, err
		}
		if p.UID != was.UID || p.DeletionTimestamp != nil || p.Status.Phase == corev1.PodFailed {
			names = append(names, was.Namespace+"/"+was.Name)
		}
	}
	return names, nil
}
