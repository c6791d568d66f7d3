package controllers

import (
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

// places are the nodes. It shares its list with cluster.nodes.
var places = &collectors.Fact[[]place]{
	ID:      "controllers.places",
	Doc:     "node labels and taints, and when they last changed",
	Targets: collectors.Single(Controlled),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{collectors.ListOf("/api/v1/nodes")}
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]place] {
		var out []place
		return collectors.Folder[[]place]{
			Add:  func(_ int, o objects.Object) { out = append(out, newPlace(o.(*corev1.Node))) },
			Done: func([]collectors.Answered) ([]place, error) { return out, nil },
		}
	},
}

// A place is what a node tells a DaemonSet.
type place struct {
	name   string
	labels map[string]string
	taints []corev1.Taint
	since  time.Time // when it was last written other than by its kubelet's status

	ready      corev1.ConditionStatus // empty if it does not say
	readySince time.Time
	heartbeat  time.Time // of the condition
}

func newPlace(n *corev1.Node) place {
	p := place{name: strings.Clone(n.Name), labels: maps.Clone(n.Labels), taints: slices.Clone(n.Spec.Taints), since: n.CreationTimestamp.Time}
	if t := changed(n, false); t.After(p.since) {
		p.since = t
	}
	ready := kube.NodeReady(n)
	p.ready, p.readySince, p.heartbeat = ready.Status, ready.LastTransitionTime.Time, ready.LastHeartbeatTime.Time
	return p
}

// tolerated are the taints that the controller tolerates for every pod of a
// DaemonSet. Source: k8s.io/kubernetes, pkg/controller/daemon/util,
// AddOrUpdateDaemonPodTolerations.
var tolerated = []string{
	corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable, corev1.TaintNodeDiskPressure, corev1.TaintNodeMemoryPressure,
	corev1.TaintNodePIDPressure, corev1.TaintNodeUnschedulable,
}

// takes reports whether a pod of the DaemonSet belongs on the node for certain:
// what is not known here counts as no.
// Source: k8s.io/kubernetes, pkg/controller/daemon, NodeShouldRunDaemonPod.
func (n place) takes(o *appsv1.DaemonSet, affinity nodeaffinity.RequiredNodeAffinity) bool {
	s := o.Spec.Template.Spec
	if s.NodeName != "" && s.NodeName != n.name {
		return false
	}
	node := corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: n.name, Labels: n.labels}}
	if matches, _ := affinity.Match(&node); !matches { // the controller ignores the error too
		return false
	}
	for _, t := range n.taints {
		if t.Effect == corev1.TaintEffectPreferNoSchedule || slices.Contains(tolerated, t.Key) {
			continue
		}
		if t.Key == corev1.TaintNodeNetworkUnavailable && s.HostNetwork {
			continue
		}
		if !slices.ContainsFunc(s.Tolerations, func(x corev1.Toleration) bool {
			return (x.Effect == "" || x.Effect == t.Effect) && (x.Key == t.Key && (x.Operator == corev1.TolerationOpExists || (x.Operator == "" || x.Operator == corev1.TolerationOpEqual) && x.Value == t.Value) || x.Key == "" && x.Operator == corev1.TolerationOpExists)
		}) {
			return false
		}
	}
	return true
}
