package functions

import (
	_ "embed"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/autoscaler"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/function"
)

//go:embed schedule.md
var scheduleDoc string

// Schedule compares the pod that was bound last with those that wait.
var Schedule = measure(&checks.Check{
	ID:        "function-schedule",
	Component: collectors.Scheduler,
	Title:     "the scheduler binds pods",
	Doc:       scheduleDoc,
	Observes:  condition.ScheduleFails,
	Needs: append([]collectors.Any{
		functions.Pods, pods.Waiting, cluster.Clock, cluster.Instances, cluster.NodeSummary, cluster.WhatKind, leases.Leases, pods.ScaleUps,
	}, blockers...),
	Remedies: []checks.Remedy{
		{Title: "explain the pending pods", Command: "ktriage pending", Risk: checks.ReadOnly},
		{Title: "read the scheduler's log", Command: "{logs kube-scheduler}", Risk: checks.ReadOnly},
	},
}, schedule)

func schedule(p *checks.Pass, t collectors.Target) string {
	if blocked(p, t, condition.ScheduleFails, condition.Scheduler) {
		return ""
	}
	if n, _ := writes(p, create, "pods/binding", "2"); n > 0 {
		works(p, t, "%s bound during the run", checks.Count(n, "pod"))
		return ""
	}
	a, gap := checks.One(p, functions.Pods)
	waiting, _ := checks.One(p, pods.Waiting)
	for _, w := range waiting.Pods {
		untried := w.Cause == pods.Ignored || w.Cause == pods.Failing
		if untried && !w.Deleting && w.Scheduler == corev1.DefaultSchedulerName && w.Since.After(a.Scheduled.At) {
			return fmt.Sprintf("no pod was scheduled since %s began to wait %s ago", w.ID(), checks.Span(waiting.At.Sub(w.Since)))
		}
	}
	nodes, _ := checks.One(p, cluster.NodeSummary)
	rejected, everyPod := rejectedByEveryNode(waiting, a.Scheduled.At, len(nodes.ControlPlane)-len(nodes.Open))
	if gap != nil || len(rejected) == 0 {
		return lately(p, t, a.Scheduled, gap, "scheduled", cluster.RoleScheduler)
	}
	w := longestWaiting(rejected)
	waited := waiting.At.Sub(w.Since)
	lasting := min(waited, waiting.At.Sub(a.Scheduled.At)) >= settle
	// Where nodes are added on demand, those that exist do not show what the next pod will get.
	if !everyPod || !lasting || !a.Whole || autoscaler.For(p, w.ID()) != "" {
		return fmt.Sprintf("%s has been unschedulable for %s: %s", w.ID(), checks.Span(waited), w.Key)
	}
	p.Critical(t, "no node takes new pods, because %s", pending.Rejections(w, w.Said.Reasons, nil)).
		WithEffect("the scheduler cannot place %s, and %s has waited for %s", checks.Count(len(rejected), "pod"), w.ID(), checks.Span(waited)).
		During(w.Since, time.Time{}).Flag(function.NoNodeFits)
	return ""
}

// rejectedByEveryNode returns the unschedulable pods that outweigh the last binding, and whether any ordinary pod would
// fare as they do. A pod's own selectors, volumes and oversized requests say nothing about scheduling.
// reservedNodes is how many have the taint of the control plane, which newer schedulers do not tell from other taints.
func rejectedByEveryNode(waiting pods.Waiters, lastBinding time.Time, reservedNodes int) (rejected []pods.Waiter, everyPod bool) {
	var closed, tainted, crowded []pods.Waiter
	for _, w := range waiting.Pods {
		if w.Cause != pods.Unschedulable || w.Deleting || w.Scheduler != corev1.DefaultSchedulerName || waiting.At.Sub(w.Since) < inFlight {
			continue
		}
		byState, byTaint := closedNodes(w.Said)
		all := w.Said.Nodes > 0 && byState+byTaint >= w.Said.Nodes
		switch {
		case all && byState > 0 && byTaint <= reservedNodes:
			closed = append(closed, w) // the scheduler retries it as soon as a node opens, so its age does not matter
		case lastBinding.After(w.Since):
		case all:
			tainted = append(tainted, w)
		case len(w.Said.Reasons) > 0 && w.Said.Reasons[0].Kind == pods.Resources && !w.Said.ExceedsNodes():
			crowded = append(crowded, w)
		}
	}
	switch {
	case len(closed) > 0:
		return closed, true
	case len(tainted) > 0:
		return tainted, ofSeveralWorkloads(tainted) // one may only lack the toleration that all others have
	case ofSeveralWorkloads(crowded):
		return crowded, false // a smaller pod may fit
	}
	return nil, false
}

// closedNodes counts the nodes that reject a pod whatever it asks for: because they are full, cordoned or unhealthy, or by
// an operator's taint. A node gives at most one of these reasons, since the scheduler stops at the first filter that fails.
func closedNodes(m pods.Message) (byState, byTaint int) {
	for _, r := range m.Reasons {
		switch {
		case r.Kind == pods.Taint && !kube.IsManagedTaint(r.TaintKey()):
			byTaint += r.Nodes
		case r.Kind.ClosesNode(), r.IsPodLimit():
			byState += r.Nodes
		}
	}
	return byState, byTaint
}
