package prober

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"

	"github.com/ktriage/ktriage/internal/kube"
)

const (
	mostCandidates = 100 // nodes that are considered for the canary
	nodeNamed      = "/api/v1/nodes?fieldSelector=metadata.name%3D"
)

const (
	controlPlaneTaint = "node-role.kubernetes.io/control-plane"
	maxNodes          = 5
	// usualPause is tried if no node lists a pause image: a kubelet reports only its 50 largest.
	usualPause = "registry.k8s.io/pause:3.10"
)

// A placement says how the canary runs without disturbing anything.
type placement struct {
	image, priorityClass string
	// nodes are those it may run on. No new node can be among them, so no autoscaler adds one for it.
	nodes []string
	// harmlessPriority is a priority that no pod on those nodes is below.
	harmlessPriority int32
}

func (p *probe) place(ctx context.Context) (placement, error) {
	var nodes []corev1.Node
	var classes []schedulingv1.PriorityClass
	candidates := "/api/v1/nodes?limit=" + strconv.Itoa(mostCandidates)
	if p.OnlyNode != "" {
		candidates = nodeNamed + p.OnlyNode
	}
	err := p.retry(ctx, func() (err error) {
		if nodes, err = list[corev1.Node](ctx, p.api, candidates); err == nil {
			classes, err = list[schedulingv1.PriorityClass](ctx, p.api, "/apis/scheduling.k8s.io/v1/priorityclasses")
		}
		return err
	})
	switch {
	case err != nil:
		return placement{}, skipf("choose a node for ktriage's test pod: %v", err)
	case len(nodes) == 0:
		return placement{}, skipf("the cluster has no nodes")
	}
	p.onNode = slices.ContainsFunc(nodes, func(n corev1.Node) bool { return n.Name == p.Node })
	if mayBeUnlisted := p.Node != "" && len(nodes) == mostCandidates; mayBeUnlisted && !p.onNode {
		own, _ := list[corev1.Node](ctx, p.api, nodeNamed+p.Node) // without it, no cluster IP is dialled
		p.onNode = len(own) > 0
	}
	nodes = slices.DeleteFunc(nodes, func(n corev1.Node) bool { return kube.NodeKindOf(&n).IsVirtual() })
	if len(nodes) == 0 {
		return placement{}, skipf("only virtual nodes were found, where the provider would allocate a machine for ktriage's test pod")
	}
	at := chooseNodes(nodes, p.Image)
	at.harmlessPriority = lowestPriority(classes)
	class, priority, safe := choosePriority(classes)
	if at.priorityClass = class; safe {
		return at, nil
	}
	at.harmlessPriority = priority
	at.nodes = slices.DeleteFunc(at.nodes, func(node string) bool {
		running, err := p.podsOn(ctx, node)
		return err != nil || slices.ContainsFunc(running, func(o corev1.Pod) bool { return o.Spec.Priority == nil || *o.Spec.Priority < priority })
	})
	if len(at.nodes) == 0 {
		return at, skipf("the default PriorityClass would let ktriage's test pod preempt pods; it uses any class with preemptionPolicy: Never")
	}
	return at, nil
}

func (p *probe) podsOn(ctx context.Context, node string) ([]corev1.Pod, error) {
	return list[corev1.Pod](ctx, p.api, "/api/v1/pods?resourceVersion=0&fieldSelector=spec.nodeName%3D"+node)
}

// chooseNodes prefers nodes that take pods, then those that list a pause image, then workers.
// If none takes pods, the scheduler will say so.
func chooseNodes(nodes []corev1.Node, image string) (at placement) {
	rank := func(n corev1.Node) (r int) {
		if !kube.IsNodeReady(&n) || n.Spec.Unschedulable || n.Labels[corev1.LabelOSStable] == "windows" {
			r |= 4
		}
		if image == "" && len(pauseImages(n)) == 0 {
			r |= 2
		}
		for _, t := range n.Spec.Taints {
			if t.Key == controlPlaneTaint {
				r |= 1
			} else if t.Effect != corev1.TaintEffectPreferNoSchedule {
				r |= 4
			}
		}
		return r
	}
	best := slices.MinFunc(nodes, func(a, b corev1.Node) int { return rank(a) - rank(b) })
	at.image = cmp.Or(image, cmp.Or(pauseImages(best)...), usualPause)
	for _, n := range nodes {
		has := at.image == image || rank(best)&2 != 0 || slices.Contains(pauseImages(n), at.image)
		if rank(n) == rank(best) && has && len(at.nodes) < maxNodes {
			at.nodes = append(at.nodes, n.Name)
		}
	}
	return at
}

// pauseImages returns the names of a node's sandbox images, those with a tag first.
func pauseImages(n corev1.Node) []string {
	var tagged, digests []string
	for _, image := range n.Status.Images {
		for _, name := range image.Names {
			repository, _, digest := strings.Cut(path.Base(name), "@")
			repository, _, _ = strings.Cut(repository, ":")
			switch {
			case !slices.Contains([]string{"pause", "mirrored-pause", "pause-amd64", "pause-arm64"}, repository):
			case digest:
				digests = append(digests, name)
			default:
				tagged = append(tagged, name)
			}
		}
	}
	return append(tagged, digests...)
}

// choosePriority returns a class with which a pod preempts nothing, "" for the default. If there is none, it
// returns the default's priority. Admission rejects a preemptionPolicy that differs from that of the pod's class.
func choosePriority(classes []schedulingv1.PriorityClass) (class string, priority int32, safe bool) {
	slices.SortFunc(classes, func(a, b schedulingv1.PriorityClass) int { return cmp.Compare(a.Value, b.Value) })
	lowest := lowestPriority(classes)
	harmless := func(c schedulingv1.PriorityClass) bool {
		return c.Value == lowest || c.PreemptionPolicy != nil && *c.PreemptionPolicy == corev1.PreemptNever
	}
	var usual schedulingv1.PriorityClass
	if i := slices.IndexFunc(classes, func(c schedulingv1.PriorityClass) bool { return c.GlobalDefault }); i >= 0 {
		usual = classes[i]
	}
	if i := slices.IndexFunc(classes, harmless); i >= 0 && !harmless(usual) {
		return classes[i].Name, classes[i].Value, true
	}
	return "", usual.Value, harmless(usual)
}

// lowestPriority is the lowest that a pod can get. Without a class it gets 0.
func lowestPriority(classes []schedulingv1.PriorityClass) (lowest int32) {
	for _, c := range classes {
		lowest = min(lowest, c.Value)
	}
	return lowest
}
