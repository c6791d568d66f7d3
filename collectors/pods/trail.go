package pods

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/events"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A Trail holds the events of whatever has to act for pending pods, other than the
// scheduler. Each list has the latest event first.
type Trail struct {
	Pods   map[string][]Told // by kubelets and node autoscalers, keyed by "namespace/name"
	Claims map[string][]Told // by the volume controller and provisioners, keyed likewise
	Pools  map[string][]Told // warnings about Karpenter's NodeClaims and NodePools, keyed by name
	// IsWhole is set if all the lists were read, so that it means something if an event is missing.
	IsWhole bool
}

const (
	maxTrailEvents = 6    // per object
	maxTrailText   = 1500 // per event: sandbox errors are long, and end with their cause
)

// Trails lists the events that lead from pending pods to a cause. LateTrails asks only
// for those that a late pod calls for.
var (
	Trails     = trails("pods.trails", "events of pending pods from kubelets and node autoscalers, and events of their volume claims", anyAge)
	LateTrails = trails("pods.late-trails", "the same; collected only for pods that have waited for 10 seconds", Waiters.late)
)

func trails(id, doc string, due func(Waiters, Waiter) bool) *collectors.Fact[Trail] {
	return &collectors.Fact[Trail]{
		ID:    id,
		Doc:   doc,
		Needs: []collectors.Any{Waiting, cluster.WhatKind},
		Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
			if _, gap := Waiting.One(s); gap != nil {
				return nil, gap
			}
			if len(trailRequests(s, due)) == 0 {
				return nil, collectors.Gapf(collectors.OutOfScope, "no pod waits for a node, a volume or a kubelet")
			}
			return []collectors.Target{All}, nil
		},
		Ask:     func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request { return trailRequests(s, due) },
		Partial: true,
		Fold:    foldTrail,
	}
}

// ScaleUps are the events of node autoscalers alone, for when their Leases cannot be read.
var ScaleUps = &collectors.Fact[Trail]{
	ID:    "pods.scale-ups",
	Doc:   "events of unschedulable pods from node autoscalers; collected only if Leases cannot be read",
	Needs: []collectors.Any{Waiting, leases.Leases, cluster.WhatKind},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		w, _ := Waiting.One(s)
		if _, gap := leases.Leases.One(s); gap == nil || !w.Judgeable() {
			return nil, collectors.Gapf(collectors.OutOfScope, "no pod is unschedulable, or Leases show the autoscalers")
		}
		return []collectors.Target{All}, nil
	},
	Ask:     func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request { return autoscalerEvents(s) },
	Partial: true,
	Fold:    foldTrail,
}

// AddsNode reports whether an autoscaler's latest event about a pod announces a node.
func (t Trail) AddsNode(pod string) bool {
	told := t.Pods[pod]
	return len(told) > 0 && (told[0].Reason == "TriggeredScaleUp" || told[0].Reason == "Nominated")
}

// AddsAnyNode reports whether an autoscaler announces a node for any pod. Other pods that will fit on that node get no event.
func (t Trail) AddsAnyNode() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(t.Pods)), t.AddsNode)
}

// autoscalerEvents asks for each source only where it can occur, because the API server reads all events for each list.
func autoscalerEvents(s *collectors.Snapshot) []collectors.Request {
	out := []collectors.Request{eventsBy("source=cluster-autoscaler"), eventsBy("source=karpenter")}
	if kind, _ := cluster.WhatKind.One(s); kind.Distribution == cluster.EKS {
		out = append(out, eventsBy("source=eks-auto-mode/compute")) // source: the EKS user guide, Auto Mode release notes of 2025-09-10
	}
	return out
}

func eventsBy(selector string) collectors.Request {
	return collectors.Request{Verb: collectors.List, URL: "kube:/api/v1/events?fieldSelector=" + url.QueryEscape(selector)}
}

func trailRequests(s *collectors.Snapshot, due func(Waiters, Waiter) bool) (out []collectors.Request) {
	w, _ := Waiting.One(s)
	add := func(needs func(Waiter) bool, lists ...collectors.Request) {
		if slices.ContainsFunc(w.Pods, func(x Waiter) bool { return !x.Deleting && needs(x) && due(w, x) }) {
			out = append(out, lists...)
		}
	}
	add(func(x Waiter) bool { return x.Node != "" }, eventsBy("involvedObject.kind=Pod,type=Warning,reason!=FailedScheduling"))
	add(mayWaitForVolume, eventsBy("involvedObject.kind=PersistentVolumeClaim"))
	add(func(x Waiter) bool { return x.Cause == Unschedulable }, autoscalerEvents(s)...)
	return out
}

// fromAutoscaler also goes by the text, because a table of events has no source.
func fromAutoscaler(e *corev1.Event) bool {
	return strings.HasSuffix(e.Reason, "ScaleUp") || e.Reason == "Nominated" ||
		e.Reason == "FailedScheduling" && strings.HasPrefix(e.Message, "Failed to schedule pod")
}

func foldTrail(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Trail] {
	w, _ := Waiting.One(s)
	waiting, mounted := map[string]*Waiter{}, map[string]bool{}
	for i, x := range w.Pods {
		waiting[x.ID()] = &w.Pods[i]
		for _, claim := range x.Mounts {
			mounted[x.Namespace+"/"+claim] = true
		}
	}
	t := Trail{Pods: map[string][]Told{}, Claims: map[string][]Told{}, Pools: map[string][]Told{}}
	return collectors.Folder[Trail]{
		Add: func(_ int, o objects.Object) {
			e := o.(*corev1.Event)
			ref, warning := events.Subject(e), e.Type == corev1.EventTypeWarning
			id := ref.Namespace + "/" + ref.Name
			switch strings.ToLower(ref.Kind) {
			case "pod":
				x := waiting[id]
				if x == nil || x.UID != "" && ref.UID != "" && x.UID != string(ref.UID) {
					return
				}
				if scaler := fromAutoscaler(e); x.Node == "" && scaler || x.Node != "" && !scaler && warning && e.Reason != "FailedScheduling" {
					remember(t.Pods, id, e)
				}
			case "persistentvolumeclaim":
				if bare := "/" + ref.Name; mounted[id] {
					remember(t.Claims, id, e)
				} else if mounted[bare] { // a pasted pod need not name its namespace
					remember(t.Claims, bare, e)
				}
			case "nodeclaim", "nodepool", "machine":
				if warning {
					remember(t.Pools, ref.Name, e)
				}
			}
		},
		Done: func(rs []collectors.Answered) (Trail, error) {
			for _, r := range rs {
				if r.Gap != nil && r.Gap.Reason != collectors.NotAsked { // older captures lack these lists
					return t, r.Gap
				}
			}
			t.IsWhole = !slices.ContainsFunc(rs, func(r collectors.Answered) bool { return r.Gap != nil })
			return t, nil
		},
	}
}

func remember(by map[string][]Told, key string, e *corev1.Event) {
	t := tellOf(e)
	t.Message = strings.Clone(interpret.Shorten(strings.Join(strings.Fields(e.Message), " "), maxTrailText))
	if by[key] == nil && len(by) >= maxTold || slices.Contains(by[key], t) {
		return
	}
	all := append(by[key], t)
	slices.SortStableFunc(all, func(a, b Told) int { return cmp.Or(b.Last.Compare(a.Last), cmp.Compare(a.Message, b.Message)) })
	by[strings.Clone(key)] = all[:min(len(all), maxTrailEvents)]
}
