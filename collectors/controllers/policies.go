package controllers

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// Autoscalers are the HorizontalPodAutoscalers that cannot compute, or that the
// controller has never looked at.
var Autoscalers = newLoop("autoscalers", "HorizontalPodAutoscalers that are unreconciled or cannot read their metrics", "HorizontalPodAutoscaler", "horizontalpodautoscaler",
	func() looker {
		return each[*autoscalingv2.HorizontalPodAutoscaler](func(l *Loop, o *autoscalingv2.HorizontalPodAutoscaler, now time.Time) {
			if len(o.Status.Conditions) == 0 {
				l.behind(o, now, o.CreationTimestamp.Time) // the controller comes by every 15 s
				return
			}
			for _, c := range o.Status.Conditions {
				if c.Status != corev1.ConditionFalse || c.Reason == "ScalingDisabled" {
					continue // of no replicas, it is meant
				}
				age := now.Sub(c.LastTransitionTime.Time)
				switch api, fails := failingMetricsAPI(c); {
				case fails:
					h := l.hold(o, api.describe(), age)
					h.Bad, h.Metrics = true, api
				case c.Type == autoscalingv2.ScalingActive:
					l.holdAfter(Patience, o, "not scaling without metrics, "+c.Reason, age)
				case c.Type == autoscalingv2.AbleToScale && strings.HasPrefix(c.Reason, "Failed"):
					l.holdAfter(Patience, o, "scale target is inaccessible, "+c.Reason, age)
				}
			}
		})
	}, collectors.ListOf("/apis/autoscaling/v2/horizontalpodautoscalers"))

// Budgets are the PodDisruptionBudgets that allow no eviction.
var Budgets = newLoop("budgets", "PodDisruptionBudgets that are unreconciled or allow no eviction", "PodDisruptionBudget", "disruption",
	func() looker {
		recovering := false // a budget waits for a replacement pod, as in every drain
		return each[*policyv1.PodDisruptionBudget](func(l *Loop, o *policyv1.PodDisruptionBudget, now time.Time) {
			s := o.Status
			switch {
			case s.ObservedGeneration < o.Generation:
				l.behind(o, now, changed(o, false))
			case s.ExpectedPods == 0 || s.DisruptionsAllowed > 0:
			case s.CurrentHealthy < max(s.DesiredHealthy, s.ExpectedPods) && unchanged(o, now) <= Settled:
				recovering = true
			case s.CurrentHealthy < s.DesiredHealthy:
				l.hold(o, "fewer healthy pods than required", unchanged(o, now)).Blocks = "pods/eviction"
			case s.CurrentHealthy < s.ExpectedPods:
				l.hold(o, "unhealthy pods use up the budget", unchanged(o, now)).Blocks = "pods/eviction"
			default:
				l.hold(o, "no eviction allowed though all pods are healthy", unchanged(o, now)).Blocks = "pods/eviction"
			}
			if recovering { // that explains rejected evictions, whose counter names no budget
				for i := range l.Held {
					l.Held[i].Blocks = ""
				}
			}
		})
	}, collectors.ListOf("/apis/policy/v1/poddisruptionbudgets"))

// Quotas are the ResourceQuotas that are full, or not kept up to date.
var Quotas = abridged(newLoop("quotas", "the ResourceQuotas that no controller keeps up to date, or that are full", "ResourceQuota", "resourcequota_primary",
	func() looker {
		return each[*corev1.ResourceQuota](func(l *Loop, o *corev1.ResourceQuota, now time.Time) {
			for name, hard := range o.Spec.Hard {
				if got, ok := o.Status.Hard[name]; !ok || got.Cmp(hard) != 0 {
					l.behind(o, now, chrono.Later(changed(o, false), o.CreationTimestamp.Time))
					return
				}
			}
			var full []string
			for _, name := range slices.Sorted(maps.Keys(o.Spec.Hard)) {
				hard, used := o.Spec.Hard[name], o.Status.Used[name]
				if hard.Sign() > 0 && used.Cmp(hard) >= 0 {
					full = append(full, string(name))
				}
			}
			if len(full) > 0 {
				by, blocks := "all of its "+strings.Join(full[:min(len(full), 3)], ", ")+" used", limitedResource(full)
				if blocks != "" {
					by += ", so no more " + blocks + " can be created"
				}
				l.hold(o, by, unchanged(o, now)).Blocks = blocks
			}
			if objects.ViewOf(o) != objects.Whole { // kubectl shows the status, and not the spec that it should follow
				l.Unseen++
			}
		})
	}, collectors.ListOf("/api/v1/resourcequotas")))

// limitedResource returns the first resource, other than pods, whose number one of a quota's entries limits.
func limitedResource(entries []string) string {
	for _, name := range entries {
		name, generic := strings.CutPrefix(name, "count/")
		name, _, _ = strings.Cut(name, ".")
		if generic && name != "pods" ||
			slices.Contains([]string{"configmaps", "secrets", "services", "persistentvolumeclaims"}, name) {
			return name
		}
	}
	return ""
}

// Attachments are the volumes that are not attached to, or detached from, their
// nodes.
var Attachments = newLoop("attachments", "the volumes that cannot be attached to their nodes, or detached", "VolumeAttachment", "",
	func() looker { return attachments{} }, collectors.ListOf("/apis/storage.k8s.io/v1/volumeattachments"))

// attachments also looks at deleted objects, because a volume is detached by deleting its VolumeAttachment.
type attachments struct{}

func (attachments) look(l *Loop, _ int, x objects.Object, now time.Time) {
	l.Objects++
	o := x.(*storagev1.VolumeAttachment)
	failed := " by " + o.Spec.Attacher + ", which met an error"
	switch since := cmp.Or(o.DeletionTimestamp, &o.CreationTimestamp).Time; {
	case o.Status.DetachError != nil:
		l.holdAfter(claimPatience, o, "not detached"+failed, now.Sub(since))
	case o.Status.AttachError != nil && !o.Status.Attached && o.DeletionTimestamp == nil:
		l.holdAfter(claimPatience, o, "not attached"+failed, now.Sub(since))
	}
}

// balancerPatience is what clouds take to make a load balancer, and more (heuristic).
const balancerPatience = 5 * time.Minute

// Balancers are the Services that wait for a load balancer.
var Balancers = newLoop("balancers", "the Services that wait for a load balancer", "Service", "service",
	func() looker {
		return each[*corev1.Service](func(l *Loop, o *corev1.Service, now time.Time) {
			if o.Spec.Type != corev1.ServiceTypeLoadBalancer || len(o.Status.LoadBalancer.Ingress) > 0 {
				return
			}
			since := chrono.Later(changed(o, false), o.CreationTimestamp.Time) // it may have been of another type
			by := "no load balancer"
			if o.Spec.LoadBalancerClass != nil {
				by += " of class " + *o.Spec.LoadBalancerClass
			}
			l.holdAfter(balancerPatience, o, by, knownAge(now, since))
		})
	}, collectors.ListOf("/api/v1/services"))
