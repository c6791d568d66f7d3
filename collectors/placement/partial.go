package placement

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// misleads reports whether a list from files lacks what the model would take for absent:
// an object that a waiting pod needs, or the resources of a node.
func (w *World) misleads(k fit.Kind, r collectors.Reply, waiting []pods.Waiter) bool {
	if k == fit.Nodes {
		return slices.ContainsFunc(w.Nodes, func(n *corev1.Node) bool {
			return objects.ViewOf(n) != objects.Whole && len(n.Status.Allocatable) == 0
		}) || !r.Covers("") && slices.ContainsFunc(waiting, func(x pods.Waiter) bool { return x.Said.Nodes > len(w.Nodes) })
	}
	if !r.Partial {
		return false
	}
	claims := map[string]*corev1.PersistentVolumeClaim{}
	for _, c := range w.PersistentVolumeClaims {
		claims[c.Namespace+"/"+c.Name] = c
	}
	for _, x := range waiting {
		for _, name := range x.Mounts {
			if c := claims[x.Namespace+"/"+name]; c == nil && k == fit.PersistentVolumeClaims && !r.Covers(x.Namespace) || c != nil && !r.Covers("") && w.lacks(k, c) {
				return true
			}
		}
	}
	return false
}

// lacks reports whether a claim's volume, or the class of a claim that has none, is missing.
func (w *World) lacks(k fit.Kind, c *corev1.PersistentVolumeClaim) bool {
	switch class := c.Spec.StorageClassName; {
	case k == fit.PersistentVolumes:
		return !slices.ContainsFunc(w.PersistentVolumes, func(v *corev1.PersistentVolume) bool { return v.Name == c.Spec.VolumeName })
	case k == fit.StorageClasses && class != nil && *class != "" && c.Spec.VolumeName == "":
		return !slices.ContainsFunc(w.StorageClasses, func(s *storagev1.StorageClass) bool { return s.Name == *class })
	}
	return false
}
