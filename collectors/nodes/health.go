package nodes

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

// A Node is one that is in trouble.
type Node struct {
	Name         string
	Since        time.Time // of its condition
	Created      time.Time
	Undated      bool // Since and Created give only lower bounds for its ages
	Silent       bool // its kubelet has not been heard of: Ready is Unknown
	Cordoned     bool // somebody has taken it out of service
	Virtual      bool // it is no machine: another service runs its pods
	ControlPlane bool
	Condition    string // "Ready", "DiskPressure"
	Message      string
	Reason       string // of its condition: "NoRouteCreated"
	Labels       string // of its place in the topology: "KEY=VALUE", separated by spaces
}

// A Zone counts the nodes of one.
type Zone struct{ All, Silent int }

// Health is what the nodes' conditions say.
type Health struct {
	All      int
	Silent   int    // nodes whose Ready is Unknown
	NotReady []Node // those that are not ready, the first to be so first; at most maxKept
	Failing  int    // how many there are
	Pressure []Node // those that are short of something, as NotReady
	Pressed  int
	Detected []Node // one for each condition of node-problem-detector that is True, as NotReady
	// Unreported counts nodes without a Ready condition, as in a manifest or a custom table.
	Unreported int
	// Abridged counts nodes that are known from a table row, without taints or other conditions.
	Abridged  int
	Unrouted  []Node // those that have no network, as NotReady
	Routeless int
	Changed   []Node // ready ones, the latest to become so first; at most maxKept
	Zones     map[string]Zone
	Labels    map[string]int     // how many nodes have each label of the topology
	Kubelets  map[string]Kubelet // by version
	Workers   Workers
}

// Workers counts the nodes that are not cordoned, virtual or of the control plane.
type Workers struct{ All, Healthy int }

// Outage reports whether there are several workers and each is NotReady or under pressure.
func (w Workers) Outage() bool { return w.All > 1 && w.Healthy == 0 }

// A Kubelet is the nodes that run one version of it.
type Kubelet struct {
	Nodes   int
	Example string
	// OnControlPlane says that one of those nodes is a control-plane node.
	OnControlPlane bool
}

// maxDistinct bounds zones and versions; there are a few.
const maxDistinct = 100

// Conditions is what the nodes' conditions say. It shares its list with
// cluster.nodes.
var Conditions = &collectors.Fact[Health]{
	ID:      "nodes.conditions",
	Doc:     "node readiness, pressure conditions and kubelet versions",
	Targets: collectors.Single(All),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.List, URL: "kube:/api/v1/nodes"}}
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[Health] {
		h := Health{Zones: map[string]Zone{}, Labels: map[string]int{}, Kubelets: map[string]Kubelet{}}
		return collectors.Folder[Health]{
			Add:  func(_ int, o objects.Object) { h.add(o.(*corev1.Node)) },
			Done: func([]collectors.Answered) (Health, error) { return h, nil },
		}
	},
}

func (h *Health) add(o *corev1.Node) {
	h.All++
	if isAbridged(o) {
		h.Abridged++
	}
	labels := topologyLabels(o)
	for _, l := range labels {
		if h.Labels[l] > 0 || len(h.Labels) < maxLabels {
			h.Labels[l]++
		}
	}
	zone := o.Labels[corev1.LabelTopologyZone]
	z, known := h.Zones[zone]
	z.All++
	ready, troubles := false, h.Failing+h.Pressed
	for _, c := range o.Status.Conditions {
		switch {
		case c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue:
			ready = true
			h.Changed = latest(h.Changed, newNode(o, c))
		case c.Type == corev1.NodeNetworkUnavailable && c.Status == corev1.ConditionTrue:
			h.Routeless++
			h.Unrouted = keep(h.Unrouted, newNode(o, c))
		case c.Type == corev1.NodeReady:
			n := newNode(o, c)
			n.Labels = strings.Join(labels, " ")
			if n.Silent {
				h.Silent++
				z.Silent++
			}
			h.Failing++
			h.NotReady = keep(h.NotReady, n)
			ready = true // it has said so
		case pressures[c.Type] && c.Status == corev1.ConditionTrue:
			h.Pressed++
			n := newNode(o, c)
			n.Labels = strings.Join(labels, " ")
			h.Pressure = keep(h.Pressure, n)
		case c.Status == corev1.ConditionTrue && FaultOf(string(c.Type)) != NoFault:
			h.Detected = keep(h.Detected, newNode(o, c))
		}
	}
	if n := newNode(o, corev1.NodeCondition{}); !n.ControlPlane && !n.Virtual && !n.Cordoned {
		h.Workers.All++
		if h.Failing+h.Pressed == troubles {
			h.Workers.Healthy++
		}
	}
	if !ready {
		h.Unreported++
	}
	if known || len(h.Zones) < maxDistinct {
		h.Zones[strings.Clone(zone)] = z
	}
	if kube.NodeKindOf(o) == kube.VirtualKubelet {
		return // it says the version of something else
	}
	v := o.Status.NodeInfo.KubeletVersion
	k, known := h.Kubelets[v]
	if k.Nodes++; k.Example == "" {
		k.Example = strings.Clone(o.Name)
	}
	k.OnControlPlane = k.OnControlPlane || cluster.RunsControlPlane(o.Labels)
	if known || len(h.Kubelets) < maxDistinct {
		h.Kubelets[strings.Clone(v)] = k
	}
}

// maxLabels bounds the distinct labels of the topology: a large cluster has a few hundred racks.
const maxLabels = 1000

// groupings are the last words of the label keys by which providers and operators group nodes.
var groupings = []string{"zone", "region", "rack", "datacenter", "pool", "nodegroup", "instancegroup"}

// topologyLabels lists the labels that put a node into a failure domain.
func topologyLabels(o *corev1.Node) (out []string) {
	for key, value := range o.Labels {
		deprecated := strings.HasPrefix(key, "failure-domain.beta.") && o.Labels[corev1.LabelTopologyZone] != ""
		if !deprecated && slices.ContainsFunc(groupings, func(g string) bool { return strings.HasSuffix(key, g) }) {
			out = append(out, key+"="+value)
		}
	}
	slices.Sort(out)
	return out
}

// isAbridged reports whether the status is only an undated Ready condition, which no kubelet writes.
func isAbridged(o *corev1.Node) bool {
	cs := o.Status.Conditions
	return len(cs) == 1 && cs[0].Type == corev1.NodeReady && cs[0].LastTransitionTime.IsZero() && len(o.Spec.Taints) == 0
}

var pressures = map[corev1.NodeConditionType]bool{corev1.NodeMemoryPressure: true, corev1.NodeDiskPressure: true, corev1.NodePIDPressure: true}

func newNode(o *corev1.Node, c corev1.NodeCondition) Node {
	_, cp := o.Labels["node-role.kubernetes.io/control-plane"]
	_, master := o.Labels["node-role.kubernetes.io/master"]
	return Node{
		Name: strings.Clone(o.Name), Since: c.LastTransitionTime.Time, Created: o.CreationTimestamp.Time, Undated: objects.Undated(o),
		Silent: c.Status == corev1.ConditionUnknown, Cordoned: o.Spec.Unschedulable, ControlPlane: cp || master,
		Virtual:   kube.NodeKindOf(o).IsVirtual(),
		Condition: collectors.OneLine(string(c.Type), maxConditionType), Message: collectors.Quotation(c.Message),
		Reason: collectors.OneLine(c.Reason, maxConditionType),
	}
}

// keep adds a node to those that are kept, the longest in trouble first.
func keep(ns []Node, n Node) []Node {
	ns = append(ns, n)
	slices.SortFunc(ns, func(a, b Node) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Name, b.Name)) })
	return ns[:min(len(ns), maxKept)]
}

// latest is keep for those that changed last.
func latest(ns []Node, n Node) []Node {
	ns = append(ns, n)
	slices.SortFunc(ns, func(a, b Node) int { return cmp.Or(b.Since.Compare(a.Since), cmp.Compare(a.Name, b.Name)) })
	return ns[:min(len(ns), maxKept)]
}

const maxConditionType = 300
