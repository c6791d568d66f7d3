package objectedit

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// checkNotHeld refuses an edit that reopens a node while the program that has cordoned or tainted it may be running.
func (a api) checkNotHeld(ctx context.Context, now, next document) error {
	var node, edited corev1.Node
	if err := errors.Join(convert(now, &node), convert(next, &edited)); err != nil {
		return err
	}
	isRemoved := func(t corev1.Taint) bool {
		return !slices.ContainsFunc(edited.Spec.Taints, func(kept corev1.Taint) bool { return kept.MatchTaint(&t) })
	}
	isUncordoned := node.Spec.Unschedulable && !edited.Spec.Unschedulable
	if !isUncordoned && !slices.ContainsFunc(node.Spec.Taints, isRemoved) {
		return nil
	}
	world, err := a.surroundingsOf(ctx, &node)
	if err != nil {
		return fmt.Errorf("cannot tell whether a running program has cordoned or tainted it: %w", err)
	}
	if hold, isHeld := world.HeldNodes()[node.Name]; isHeld {
		refusal := fmt.Errorf("%s has cordoned or tainted it for its %s, and may still be at work", hold.Name, hold.Purpose)
		return usererr.Hint(refusal, "wait for that program; to override it, stop it and use kubectl")
	}
	return nil
}

// surroundingsOf reads what [placement.World.HeldNodes] needs for one node. It lists all pods only if a program has marked the node.
func (a api) surroundingsOf(ctx context.Context, node *corev1.Node) (w placement.World, _ error) {
	w.At, w.SeenNodes = time.Now(), []*corev1.Node{node}
	listPods := func(selector string) error {
		query := url.Values{"limit": {"250"}, "labelSelector": {selector}, "fieldSelector": {"status.phase!=Succeeded,status.phase!=Failed"}}
		return listPages(ctx, a, "/api/v1/pods", query, asJSON, func(p corev1.Pod) {
			p.ManagedFields, p.Annotations = nil, nil
			w.Pods = append(w.Pods, &corev1.Pod{ObjectMeta: p.ObjectMeta, Spec: corev1.PodSpec{NodeName: p.Spec.NodeName}})
		})
	}
	if slices.ContainsFunc(kube.Closers, func(c kube.Closer) bool { return c.Pod != "" && c.Marks(node) }) {
		budgets, err := listAll[*policyv1.PodDisruptionBudget](ctx, a, "/apis/policy/v1/poddisruptionbudgets")
		w.PodDisruptionBudgets = budgets
		err = errors.Join(err, listPods(""))
		return w, err
	}
	for _, c := range kube.Closers {
		if c.NodeLabel == "" || !node.Spec.Unschedulable {
			continue
		}
		if err := listPods(c.NodeLabel); err != nil {
			return w, err
		}
	}
	return w, nil
}
