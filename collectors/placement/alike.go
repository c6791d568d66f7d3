package placement

import (
	"crypto/sha256"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/model/fit"
)

// addPod adds a pod that slim made. Those on nodes that are made of one template are
// kept as one, where nothing but their names, places and labels tells them apart.
func (w *World) addPod(p *corev1.Pod) {
	c := &w.Cluster
	isAttached := func(v corev1.Volume) bool { return attached(v.VolumeSource) }
	hasOwnClaims := slices.ContainsFunc(p.Spec.Volumes, isAttached) || len(p.Spec.ResourceClaims) > 0
	if p.Spec.NodeName == "" || p.DeletionTimestamp != nil || hasOwnClaims {
		w.share(p)
		c.Pods = append(c.Pods, p)
		return
	}
	one := fit.Placed{Name: p.Name, Node: p.Spec.NodeName, Labels: p.Labels}
	if p.Status.StartTime != nil {
		one.Started = p.Status.StartTime.Unix()
	}
	common(p)
	b, err := p.Marshal()
	if err != nil { // it was read from the same form
		panic(err)
	}
	a := w.alike[string(b)]
	if a == nil {
		if w.alike == nil {
			w.alike, w.nodes = map[string]*fit.Alike{}, map[string]string{}
		}
		w.share(p)
		a = &fit.Alike{Pod: p}
		w.alike[string(b)] = a
		c.Alike = append(c.Alike, a)
	} else if last := a.Each[len(a.Each)-1].Labels; maps.Equal(last, one.Labels) {
		one.Labels = last
	}
	if node, ok := w.nodes[one.Node]; ok {
		one.Node = node
	} else {
		w.nodes[one.Node] = one.Node
	}
	a.Each = append(a.Each, one)
}

// share gives a pod that is kept the containers of an earlier one, if they are the
// same: of what is left of a pod they are the greater part, and many workloads ask
// for the same.
func (w *World) share(p *corev1.Pod) {
	s, st := &p.Spec, &p.Status
	b, err := (&corev1.Pod{
		Spec:   corev1.PodSpec{Containers: s.Containers, InitContainers: s.InitContainers},
		Status: corev1.PodStatus{ContainerStatuses: st.ContainerStatuses, InitContainerStatuses: st.InitContainerStatuses},
	}).Marshal()
	if err != nil { // it was read from the same form
		panic(err)
	}
	key := sha256.Sum256(b)
	first, ok := w.shared[key]
	if !ok {
		if w.shared == nil {
			w.shared = map[[sha256.Size]byte]*corev1.Pod{}
		}
		w.shared[key] = p
		return
	}
	s.Containers, s.InitContainers = first.Spec.Containers, first.Spec.InitContainers
	st.ContainerStatuses, st.InitContainerStatuses = first.Status.ContainerStatuses, first.Status.InitContainerStatuses
}

// common takes from a pod on a node what is its own. It keeps the constraints that a replacement would have.
func common(p *corev1.Pod) {
	p.Name, p.UID, p.Labels, p.CreationTimestamp = "", "", nil, metav1.Time{}
	s, st := &p.Spec, &p.Status
	s.NodeName = ""
	if owner := metav1.GetControllerOfNoCopy(p); owner != nil && owner.Kind == "DaemonSet" && s.Affinity != nil {
		s.Affinity = &corev1.Affinity{PodAntiAffinity: s.Affinity.PodAntiAffinity} // its node affinity names its node
	}
	st.StartTime, st.NominatedNodeName = nil, ""
	var resizes []corev1.PodCondition
	for _, x := range st.Conditions {
		if x.Type == corev1.PodResizePending || x.Type == corev1.PodResizeInProgress {
			resizes = append(resizes, corev1.PodCondition{Type: x.Type, Status: x.Status, Reason: x.Reason})
		}
	}
	st.Conditions = resizes
}
