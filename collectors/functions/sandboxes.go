package functions

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
)

// NodeSandboxes is what the condition PodReadyToStartContainers says about the pods of one node.
type NodeSandboxes struct {
	// Lost counts the Running pods without hostNetwork that have no sandbox, as after a reboot. They are not Pending.
	Lost int
	// Last is the one of them that lost its sandbox last.
	Last Latest
	// Workloads has the first few of their owners.
	Workloads []string
	// Networked and OnHost are when a pod without and with hostNetwork last got a sandbox.
	Networked, OnHost time.Time
	// HasAgent is set if a hostNetwork pod could belong to a network plugin: it is neither a static pod nor kube-proxy.
	HasAgent bool
}

// maxWorkloads bounds [NodeSandboxes.Workloads].
const maxWorkloads = 3

// Sandboxes reads the same list as Pods. It has only the nodes whose pods report the condition.
var Sandboxes = &collectors.Fact[map[string]*NodeSandboxes]{
	ID:      "functions.sandboxes",
	Doc:     "by node, the running pods that have lost their sandbox, and when a pod last got one",
	Needs:   append([]collectors.Any{cluster.HowReached}, Pods.Needs...),
	Targets: whole,
	Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
		if access, _ := cluster.HowReached.One(s); access.Server == "" { // files cost the cluster nothing, and may lack the nodes
			return []collectors.Request{collectors.ListOf("/api/v1/pods")}
		}
		return Pods.Ask(s, t)
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[map[string]*NodeSandboxes] {
		byNode := map[string]*NodeSandboxes{}
		return collectors.Folder[map[string]*NodeSandboxes]{
			Add: func(_ int, o objects.Object) {
				p := o.(*corev1.Pod)
				i := slices.IndexFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReadyToStartContainers })
				if i < 0 {
					return
				}
				if byNode[p.Spec.NodeName] == nil {
					byNode[strings.Clone(p.Spec.NodeName)] = &NodeSandboxes{}
				}
				byNode[p.Spec.NodeName].add(p, p.Status.Conditions[i])
			},
			Done: func([]collectors.Answered) (map[string]*NodeSandboxes, error) { return byNode, nil },
		}
	},
}

func (n *NodeSandboxes) add(p *corev1.Pod, sandbox corev1.PodCondition) {
	at, ready := sandbox.LastTransitionTime.Time, sandbox.Status == corev1.ConditionTrue
	owner := metav1.GetControllerOf(p)
	isStatic := owner != nil && owner.Kind == "Node"
	if p.Spec.HostNetwork && !isStatic && !strings.HasPrefix(p.Name, "kube-proxy") {
		n.HasAgent = true
	}
	switch {
	case ready && p.Spec.HostNetwork && at.After(n.OnHost):
		n.OnHost = at
	case p.Spec.HostNetwork:
	case ready && at.After(n.Networked):
		n.Networked = at
	case !ready && p.Status.Phase == corev1.PodRunning && p.DeletionTimestamp == nil:
		n.Lost++
		n.Last.note(at, p)
		workload := p.Namespace + "/" + p.Name
		if owner != nil {
			workload = p.Namespace + "/" + owner.Name
		}
		if len(n.Workloads) < maxWorkloads && !slices.Contains(n.Workloads, workload) {
			n.Workloads = append(n.Workloads, workload)
		}
	}
}
