package kube

import (
	"bytes"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Purpose is why a program closes a node. It is a noun.
type Purpose string

// The purposes.
const (
	Reboot      Purpose = "reboot"
	Upgrade     Purpose = "upgrade"
	Maintenance Purpose = "maintenance" // lasts until somebody ends it
	ScaleDown   Purpose = "scale-down"
	Termination Purpose = "termination"
)

// EndsByItself reports whether the program normally reopens the node within minutes.
func (p Purpose) EndsByItself() bool { return p == Reboot || p == Upgrade }

// A Closer is a program that cordons or taints nodes.
type Closer struct {
	Name    string
	Purpose Purpose
	// Pod is a part of the names of its pods. It is empty if the program can run outside the cluster.
	Pod string
	// NodeLabel is the label with which a pod of it names the node that it works on.
	NodeLabel string

	taints []string // keys, or prefixes that end with a slash
	marks  func(*corev1.Node) bool
}

// Closers are the programs that close nodes.
var Closers = []Closer{
	// kubereboot/kured, cmd/kured/main.go. It sets the annotation only with --annotate-nodes.
	{Name: "kured", Purpose: Reboot, Pod: "kured", marks: func(n *corev1.Node) bool {
		return n.Annotations["weave.works/kured-reboot-in-progress"] != "" || CordonEntry(n).Manager == "kured"
	}},
	// flatcar/flatcar-linux-update-operator, pkg/constants.
	{Name: "Flatcar's update operator", Purpose: Reboot, Pod: "linux-update", marks: func(n *corev1.Node) bool {
		return n.Annotations["flatcar-linux-update.v1.flatcar-linux.net/reboot-in-progress"] == "true"
	}},
	// openshift/machine-config-operator, pkg/daemon/constants. With hosted control planes, it runs outside the cluster.
	{Name: "the Machine Config Operator", Purpose: Upgrade, marks: func(n *corev1.Node) bool {
		return strings.HasPrefix(n.Annotations["machineconfiguration.openshift.io/desiredDrain"], "drain")
	}},
	// siderolabs/talos, pkg/machinery/constants.
	{Name: "Talos", Purpose: Upgrade, marks: func(n *corev1.Node) bool { return n.Annotations["talos.dev/cordoned"] == "true" }},
	// rancher/system-upgrade-controller, pkg/apis/upgrade.cattle.io. Its Job cordons with kubectl, and leaves no mark on the node.
	{Name: "system-upgrade-controller", Purpose: Upgrade, NodeLabel: "upgrade.cattle.io/node"},
	// medik8s/node-maintenance-operator, controllers/taint.go.
	{Name: "the Node Maintenance Operator", Purpose: Maintenance, Pod: "node-maintenance", taints: []string{"medik8s.io/drain"}},
	// planetlabs/draino, internal/kubernetes/drainer.go. After a drain, its condition stays on the node for good, as False.
	{Name: "draino", Purpose: Maintenance, Pod: "draino", marks: func(n *corev1.Node) bool {
		return CordonEntry(n).Manager == "draino" || slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == "DrainScheduled" && c.Status == corev1.ConditionTrue
		})
	}},
	// kubernetes-sigs/cluster-api, controllers/remote/restconfig.go. Its binary is named manager, and cordons a node to delete its Machine.
	{Name: "Cluster API", Purpose: Termination, marks: func(n *corev1.Node) bool {
		return n.Annotations["cluster.x-k8s.io/machine"] != "" && CordonEntry(n).Manager == "manager"
	}},
	{Name: "Cluster Autoscaler", Purpose: ScaleDown, taints: []string{"ToBeDeletedByClusterAutoscaler"}},
	{Name: "Karpenter", Purpose: ScaleDown, taints: []string{"karpenter.sh/disrupted", "karpenter.sh/disruption"}}, // the second before 1.0
	{Name: "GKE", Purpose: Termination, taints: []string{"cloud.google.com/impending-node-termination"}},
	// aws/aws-node-termination-handler, pkg/node/node.go. It taints only with --taint-node.
	{Name: "AWS Node Termination Handler", Purpose: Termination, taints: []string{"aws-node-termination-handler/"}, marks: func(n *corev1.Node) bool {
		return n.Labels["aws-node-termination-handler/event-id"] != "" || CordonEntry(n).Manager == "node-termination-handler"
	}},
}

// Marks reports whether a node has the program's taint, or is cordoned and has its mark.
func (c Closer) Marks(n *corev1.Node) bool {
	hasTaint := slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return c.setsTaint(t.Key) })
	return hasTaint || (n.Spec.Unschedulable && c.marks != nil && c.marks(n))
}

func (c Closer) setsTaint(key string) bool {
	domain, _, _ := strings.Cut(key, "/")
	return slices.Contains(c.taints, key) || slices.Contains(c.taints, domain+"/")
}

// purposeOfTaint returns why a program closes a node with a taint, or "".
func purposeOfTaint(key string) Purpose {
	for i := range Closers {
		if Closers[i].setsTaint(key) {
			return Closers[i].Purpose
		}
	}
	return ""
}

// CordonEntry returns the entry of managedFields that has cordoned a node. Its time is zero if there is none.
func CordonEntry(n *corev1.Node) metav1.ManagedFieldsEntry {
	for _, e := range n.ManagedFields {
		if e.FieldsV1 != nil && e.Time != nil && bytes.Contains(e.FieldsV1.GetRawBytes(), []byte("f:unschedulable")) {
			return e
		}
	}
	return metav1.ManagedFieldsEntry{Time: new(metav1.Time)}
}
