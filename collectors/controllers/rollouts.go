package controllers

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/internal/kube"
)

// Deployments are those of which fewer pods are available than may be.
var Deployments = newLoop("deployments", "Deployments below minimum availability", "Deployment", "",
	func() looker {
		return each[*appsv1.Deployment](func(l *Loop, o *appsv1.Deployment, now time.Time) {
			l.lacks(o, o.Spec.Selector, o.Status.ReadyReplicas, kube.Desired(o.Spec.Replicas))
			if rollout.IsUnfinished(o) {
				return // rollout.Deployments has it
			}
			for _, c := range o.Status.Conditions {
				age := now.Sub(c.LastTransitionTime.Time)
				if c.Type == appsv1.DeploymentAvailable && c.Status == corev1.ConditionFalse && age > Settled && kube.Desired(o.Spec.Replicas) > 0 {
					l.hold(o, "below minimum availability", age)
					return
				}
			}
			if o.Spec.Paused && o.Status.UpdatedReplicas < kube.Desired(o.Spec.Replicas) && objects.ViewOf(o) == objects.Whole {
				l.holdAfter(Settled, o, "paused, so changes of its pod template are not rolled out", unchanged(o, now))
			}
		})
	}, collectors.ListOf("/apis/apps/v1/deployments"))

// StatefulSets are those that have had unready pods for long, outside a rollout.
var StatefulSets = newLoop("statefulsets", "StatefulSets with unready pods, outside a rollout", "StatefulSet", "",
	func() looker {
		return each[*appsv1.StatefulSet](func(l *Loop, o *appsv1.StatefulSet, now time.Time) {
			if o.Status.ObservedGeneration < o.Generation || rollout.IsUnfinished(o) {
				return // Work and rollout.StatefulSets have these
			}
			if age, missing := unchanged(o, now), kube.Desired(o.Spec.Replicas)-o.Status.ReadyReplicas; age > Settled && missing > 0 {
				l.hold(o, "pods that are not ready", age).Missing += int(missing)
			}
		})
	}, collectors.ListOf("/apis/apps/v1/statefulsets"))

// DaemonSets are those that do not run where they should, and those whose
// controller counts other nodes than there are for them.
var DaemonSets = newLoopOf("daemonsets", "DaemonSets with missing pods or unprocessed nodes", "DaemonSet", "daemonset",
	[]collectors.Any{places},
	func(s *collectors.Snapshot) looker {
		nodes, _ := places.One(s) // without them, nothing is said of them
		return &daemons{nodes: nodes}
	}, collectors.ListOf("/apis/apps/v1/daemonsets"))

type daemons struct{ nodes []place }

func (d *daemons) look(l *Loop, _ int, x objects.Object, now time.Time) {
	o := x.(*appsv1.DaemonSet)
	l.Objects++
	if o.DeletionTimestamp != nil || o.Status.ObservedGeneration < o.Generation {
		return // what its controller has not seen is told elsewhere
	}
	d.count(l, o, now)
	l.lacks(o, o.Spec.Selector, o.Status.NumberReady, o.Status.DesiredNumberScheduled)
	s, age := o.Status, unchanged(o, now)
	switch {
	case age <= Settled, rollout.IsUnfinished(o): // rollout.DaemonSets has the latter
	case s.CurrentNumberScheduled < s.DesiredNumberScheduled:
		l.hold(o, "nodes without its pod, whose creation may be refused", age)
	case s.NumberReady < s.DesiredNumberScheduled:
		l.hold(o, "pods that are not ready", age).Missing += int(s.DesiredNumberScheduled - s.NumberReady)
	case s.NumberMisscheduled > 0:
		l.hold(o, "misscheduled pods", age)
	}
}

// count looks on how many nodes it should run. Its controller has not taken up
// a node if it wants fewer than those that have been there, as they are, for
// longer than it needs. One that is gone it may want still.
func (d *daemons) count(l *Loop, o *appsv1.DaemonSet, now time.Time) {
	affinity := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: o.Spec.Template.Spec})
	should := 0
	var youngest time.Duration
	for _, n := range d.nodes {
		if age := knownAge(now, n.since); age > Patience && n.takes(o, affinity) {
			should++
			if youngest == 0 || age < youngest {
				youngest = age
			}
		}
	}
	if want := int(o.Status.DesiredNumberScheduled); want < should {
		l.Behind++
		if l.Example == "" || youngest > l.Oldest {
			l.Oldest, l.Example = youngest, fmt.Sprintf("%s, for %d of %d nodes", id(o), want, should)
		}
	}
}
