package pending

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/model/fit"
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Apply makes the edits of a change, as its reader would: from what it says alone.
// Objects that it changes are copied.
func Apply(c fit.Cluster, pod *v1.Pod, change fit.Change) (fit.Cluster, *v1.Pod, error) {
	pod, err := editPod(pod, change.Edits)
	if err != nil {
		return c, nil, err
	}
	for _, e := range change.Edits {
		if podedit.Is(e) {
			continue
		}
		if err := apply(&c, pod, change, e); err != nil {
			return c, pod, fmt.Errorf("%s: %w", e.Kind, err)
		}
	}
	return c, pod, nil
}

// editPod makes the changes that ktriage pending prints for the pod's spec, as ktriage fix object does.
func editPod(pod *v1.Pod, edits []fit.Edit) (*v1.Pod, error) {
	requests := map[string]v1.ResourceList{}
	if r := pod.Spec.Resources; r != nil {
		requests[""] = r.Requests.DeepCopy()
	}
	for _, c := range podedit.Containers(&pod.Spec) {
		requests[c.Name] = c.Resources.Requests.DeepCopy()
	}
	for _, e := range edits {
		if e.Kind != fit.LowerRequest {
			continue
		}
		for _, cut := range podedit.Cuts(e) {
			name := v1.ResourceName(e.Resource)
			if q, ok := requests[cut.Container][name]; !ok || q.Cmp(amount(name, cut.From)) != 0 {
				return nil, fmt.Errorf("%s of container %q is %s, not %d", name, cut.Container, q.String(), cut.From)
			}
			requests[cut.Container][name] = amount(name, cut.To)
		}
	}
	changes, ok := podedit.Changes(pod, edits)
	if !ok {
		return nil, errors.New("no path selects what has to change")
	}
	var doc any
	doc, err := runtime.DefaultUnstructuredConverter.ToUnstructured(pod)
	for _, c := range podedit.Below("spec", changes) {
		if err == nil {
			doc, err = c.Apply(doc)
		}
	}
	if err != nil {
		return nil, err
	}
	out := &v1.Pod{}
	return out, runtime.DefaultUnstructuredConverter.FromUnstructured(doc.(map[string]any), out)
}

func apply(c *fit.Cluster, pod *v1.Pod, change fit.Change, e fit.Edit) error {
	switch e.Kind {
	case fit.AddLabel:
		return editNode(c, e.Object.Name, func(n *v1.Node) { maps.Copy(n.Labels, e.Labels) })
	case fit.RemoveTaint:
		return editNode(c, e.Object.Name, func(n *v1.Node) {
			n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, func(t v1.Taint) bool { return t.Key == e.Taint.Key && string(t.Effect) == e.Taint.Effect })
		})
	case fit.Uncordon:
		return editNode(c, e.Object.Name, func(n *v1.Node) { n.Spec.Unschedulable = false })
	case fit.FreePort, fit.FreeVolume, fit.EvictPods:
		before := len(c.Pods)
		c.Pods = slices.DeleteFunc(slices.Clone(c.Pods), func(p *v1.Pod) bool {
			return slices.ContainsFunc(e.Pods, func(r fit.Ref) bool { return r.Namespace == p.Namespace && r.Name == p.Name })
		})
		if before-len(c.Pods) != len(e.Pods) {
			return fmt.Errorf("%d of %d pods were there", before-len(c.Pods), len(e.Pods))
		}
	case fit.RelaxAffinity:
		return relaxOthers(c, e.Terms)
	case fit.MendNode:
		return editNode(c, e.Object.Name, func(n *v1.Node) {
			n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, func(t v1.Taint) bool { return t.Key == e.Taint.Key })
		})
	case fit.InstallDriver:
		i := slices.IndexFunc(c.CSINodes, func(x *storagev1.CSINode) bool { return x.Name == e.Object.Name })
		x := &storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: e.Object.Name}}
		c.CSINodes = slices.Clone(c.CSINodes)
		if i >= 0 {
			x = c.CSINodes[i].DeepCopy()
			c.CSINodes[i] = x
		} else {
			c.CSINodes = append(c.CSINodes, x)
		}
		x.Spec.Drivers = append(x.Spec.Drivers, storagev1.CSINodeDriver{Name: e.Volume.Driver, NodeID: x.Name})
	case fit.UpgradeNode:
		return editNode(c, e.Object.Name, func(n *v1.Node) {
			n.Status.DeclaredFeatures = append(n.Status.DeclaredFeatures, e.Shape.Features...)
			slices.Sort(n.Status.DeclaredFeatures)
		})
	case fit.Detach:
		c.VolumeAttachments = slices.DeleteFunc(slices.Clone(c.VolumeAttachments), func(x *storagev1.VolumeAttachment) bool {
			return slices.ContainsFunc(e.Attachments, func(r fit.Ref) bool { return r.Name == x.Name })
		})
	case fit.ResetClaim:
		return editClaim(c, e.Object, func(x *v1.PersistentVolumeClaim) {
			delete(x.Annotations, "volume.kubernetes.io/selected-node")
			delete(x.Annotations, chosenBefore)
		})
	case fit.FreeDevices:
		if len(e.Pods) > 0 {
			c.Pods = slices.DeleteFunc(slices.Clone(c.Pods), func(p *v1.Pod) bool {
				return slices.ContainsFunc(e.Pods, func(r fit.Ref) bool { return r.Namespace == p.Namespace && r.Name == p.Name })
			})
		}
		c.ResourceClaims = slices.Clone(c.ResourceClaims)
		for i, x := range c.ResourceClaims {
			if slices.ContainsFunc(e.Claims, func(r fit.Ref) bool { return r.Namespace == x.Namespace && r.Name == x.Name }) {
				x = x.DeepCopy()
				x.Status = resourcev1.ResourceClaimStatus{}
				c.ResourceClaims[i] = x
			}
		}
	case fit.RemoveGates:
		pod.Spec.SchedulingGates = nil
	case fit.AddNode:
		n := &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: e.Object.Name, Labels: maps.Clone(e.Shape.Labels)}, Status: v1.NodeStatus{Allocatable: v1.ResourceList{}}}
		if n.Labels == nil {
			n.Labels = map[string]string{}
		}
		if n.Labels[v1.LabelHostname] == "" {
			n.Labels[v1.LabelHostname] = n.Name
		}
		for name, x := range e.Shape.Allocatable {
			n.Status.Allocatable[v1.ResourceName(name)] = amount(v1.ResourceName(name), x)
		}
		n.Status.Capacity = n.Status.Allocatable
		n.Status.DeclaredFeatures = e.Shape.Features
		if len(e.Shape.Drivers) > 0 {
			x := &storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: n.Name}}
			for _, d := range e.Shape.Drivers {
				x.Spec.Drivers = append(x.Spec.Drivers, storagev1.CSINodeDriver{Name: d, NodeID: n.Name})
			}
			c.CSINodes = append(slices.Clone(c.CSINodes), x)
		}
		for _, s := range c.ResourceSlices {
			if e.Shape.Like != "" && s.Spec.NodeName != nil && *s.Spec.NodeName == e.Shape.Like {
				x := s.DeepCopy()
				x.Name, x.ResourceVersion, x.UID = n.Name+"-"+s.Name, "", ""
				x.Spec.NodeName, x.Spec.Pool.Name = &n.Name, n.Name
				c.ResourceSlices = append(slices.Clone(c.ResourceSlices), x)
			}
		}
		c.Nodes = append(slices.Clone(c.Nodes), n)
	case fit.CreateClaim, fit.ReplaceClaim:
		c.PersistentVolumeClaims = slices.DeleteFunc(slices.Clone(c.PersistentVolumeClaims), func(x *v1.PersistentVolumeClaim) bool {
			return x.Namespace == e.Object.Namespace && x.Name == e.Object.Name
		})
		for _, v := range pod.Spec.Volumes {
			if v.Name == e.Volume.Name && v.Ephemeral != nil { // the controller makes it
				yes := true
				c.PersistentVolumeClaims = append(c.PersistentVolumeClaims, &v1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: e.Object.Name,
					OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID, Controller: &yes}}},
					Spec: v.Ephemeral.VolumeClaimTemplate.Spec, Status: v1.PersistentVolumeClaimStatus{Phase: v1.ClaimPending}})
				return nil
			}
		}
		mode := v1.PersistentVolumeFilesystem
		c.PersistentVolumeClaims = append(slices.Clone(c.PersistentVolumeClaims), &v1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Namespace: e.Object.Namespace, Name: e.Object.Name},
			Spec: v1.PersistentVolumeClaimSpec{StorageClassName: &e.Volume.Class, VolumeMode: &mode, AccessModes: []v1.PersistentVolumeAccessMode{v1.ReadWriteOnce},
				Resources: v1.VolumeResourceRequirements{Requests: v1.ResourceList{v1.ResourceStorage: resource.MustParse("1Gi")}}}})
	case fit.CreateClass:
		if e.Object.Kind == fit.DeviceClasses {
			c.DeviceClasses = append(slices.Clone(c.DeviceClasses), &resourcev1.DeviceClass{ObjectMeta: metav1.ObjectMeta{Name: e.Object.Name}})
			break
		}
		mode := storagev1.VolumeBindingWaitForFirstConsumer
		c.StorageClasses = append(slices.Clone(c.StorageClasses), &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: e.Object.Name}, Provisioner: e.Volume.Driver, VolumeBindingMode: &mode})
	case fit.CreateVolume:
		return createVolume(c, pod, change, e)
	default:
		return fmt.Errorf("not known")
	}
	return nil
}

func amount(name v1.ResourceName, n int64) resource.Quantity {
	if name == v1.ResourceCPU {
		return *resource.NewMilliQuantity(n, resource.DecimalSI)
	}
	return *resource.NewQuantity(n, resource.DecimalSI)
}

func editNode(c *fit.Cluster, name string, do func(*v1.Node)) error {
	i := slices.IndexFunc(c.Nodes, func(n *v1.Node) bool { return n.Name == name })
	if i < 0 {
		return fmt.Errorf("no node %s", name)
	}
	n := c.Nodes[i].DeepCopy()
	if n.Labels == nil {
		n.Labels = map[string]string{}
	}
	do(n)
	c.Nodes = slices.Clone(c.Nodes)
	c.Nodes[i] = n
	return nil
}

func editClaim(c *fit.Cluster, ref fit.Ref, do func(*v1.PersistentVolumeClaim)) error {
	i := slices.IndexFunc(c.PersistentVolumeClaims, func(x *v1.PersistentVolumeClaim) bool { return x.Namespace == ref.Namespace && x.Name == ref.Name })
	if i < 0 {
		return fmt.Errorf("no claim %s", ref.Name)
	}
	c.PersistentVolumeClaims = slices.Clone(c.PersistentVolumeClaims)
	c.PersistentVolumeClaims[i] = c.PersistentVolumeClaims[i].DeepCopy()
	do(c.PersistentVolumeClaims[i])
	return nil
}

// relaxOthers drops terms of pods that run, the last of each first.
func relaxOthers(c *fit.Cluster, terms []fit.PodTerm) error {
	c.Pods = slices.Clone(c.Pods)
	done := map[fit.Ref]bool{}
	for _, t := range slices.Backward(terms) {
		i := slices.IndexFunc(c.Pods, func(p *v1.Pod) bool { return p.Namespace == t.Pod.Namespace && p.Name == t.Pod.Name })
		if i < 0 {
			return fmt.Errorf("no pod %s", t.Pod.Name)
		}
		if !done[t.Pod] {
			done[t.Pod] = true
			c.Pods[i] = c.Pods[i].DeepCopy()
		}
		a := c.Pods[i].Spec.Affinity.PodAntiAffinity
		a.RequiredDuringSchedulingIgnoredDuringExecution = slices.Delete(a.RequiredDuringSchedulingIgnoredDuringExecution, t.Index, t.Index+1)
	}
	return nil
}

// createVolume makes the volume, and does the work of the controller of volumes
// where the change says that it has to follow.
func createVolume(c *fit.Cluster, pod *v1.Pod, change fit.Change, e fit.Edit) error {
	i := slices.IndexFunc(c.PersistentVolumeClaims, func(x *v1.PersistentVolumeClaim) bool {
		return x.Namespace == pod.Namespace && x.Name == e.Volume.Claim
	})
	if i < 0 {
		return fmt.Errorf("no claim %s", e.Volume.Claim)
	}
	claim := c.PersistentVolumeClaims[i].DeepCopy()
	name := e.Object.Name
	if name == "" {
		name = "for-" + claim.Name
	}
	v := &v1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{}}, Spec: v1.PersistentVolumeSpec{
		Capacity: v1.ResourceList{v1.ResourceStorage: amount(v1.ResourceStorage, e.Volume.Requested)}, AccessModes: claim.Spec.AccessModes,
		StorageClassName: e.Volume.Class, VolumeMode: claim.Spec.VolumeMode,
		PersistentVolumeSource: v1.PersistentVolumeSource{HostPath: &v1.HostPathVolumeSource{Path: "/x"}}}, Status: v1.PersistentVolumeStatus{Phase: v1.VolumeAvailable}}
	if claim.Spec.Selector != nil {
		maps.Copy(v.Labels, claim.Spec.Selector.MatchLabels)
	}
	if e.Node == "" { // the controller binds it
		v.Spec.ClaimRef = &v1.ObjectReference{Kind: "PersistentVolumeClaim", APIVersion: "v1", Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID}
		v.Status.Phase = v1.VolumeBound
		claim.Spec.VolumeName = v.Name
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, "pv.kubernetes.io/bind-completed", "yes")
		claim.Status.Phase = v1.ClaimBound
		c.PersistentVolumeClaims = slices.Clone(c.PersistentVolumeClaims)
		c.PersistentVolumeClaims[i] = claim
	} else {
		n := slices.IndexFunc(c.Nodes, func(n *v1.Node) bool { return n.Name == e.Node })
		if n < 0 {
			return fmt.Errorf("no node %s", e.Node)
		}
		v.Spec.NodeAffinity = &v1.VolumeNodeAffinity{Required: &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{{MatchExpressions: []v1.NodeSelectorRequirement{
			{Key: v1.LabelHostname, Operator: v1.NodeSelectorOpIn, Values: []string{c.Nodes[n].Labels[v1.LabelHostname]}}}}}}}
	}
	c.PersistentVolumes = append(slices.DeleteFunc(slices.Clone(c.PersistentVolumes), func(x *v1.PersistentVolume) bool { return x.Name == v.Name }), v)
	return nil
}
