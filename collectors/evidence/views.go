package evidence

import (
	"fmt"
	"reflect"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

func (o *object) view() objects.View {
	switch {
	case o.row:
		return objects.Row
	case o.bare:
		return objects.Described
	}
	return objects.Whole
}

// merge joins two views of one object. A whole object needs nothing of the other.
// A row or a description takes every field that it does not show, unless the object
// changed between the two: then it takes only what does not change.
func merge(before, o *object) *object {
	changed := state(o.Object) != state(before.Object)
	if !o.replaces(before, changed) {
		o, before = before, o
	}
	o.age, o.tabulated = max(o.age, before.age), o.tabulated || before.tabulated || before.listed
	if !o.bare {
		return o
	}
	from := before.Object
	if n, ok := from.(*corev1.Node); ok && changed {
		from = &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Labels: n.Labels, CreationTimestamp: n.CreationTimestamp},
			Status:     corev1.NodeStatus{Addresses: n.Status.Addresses, NodeInfo: n.Status.NodeInfo},
		}
	} else if changed {
		return o
	}
	fill(reflect.ValueOf(o.Object).Elem(), reflect.ValueOf(from).Elem())
	return o
}

// replaces reports whether a view of an object counts for more than one that was read before it. The one
// that says more does, unless the object has changed and that view is from earlier in the evidence or in its file.
func (o *object) replaces(before *object, changed bool) bool {
	switch {
	case o.bare != before.bare:
		return before.bare && (o.rank >= before.rank || !changed)
	case o.row != before.row && (o.rank == before.rank && o.file != before.file || !changed):
		return before.row
	}
	return o.rank >= before.rank
}

// state is what every view of an object shows, and what changes while the object exists.
func state(o objects.Object) string {
	switch o := o.(type) {
	case *corev1.Node:
		return fmt.Sprint(o.Spec.Unschedulable, kube.IsNodeReady(o))
	case *corev1.PersistentVolumeClaim:
		return string(o.Status.Phase)
	case *corev1.PersistentVolume:
		return string(o.Status.Phase)
	case *appsv1.ReplicaSet:
		return fmt.Sprint(o.Status.Replicas)
	}
	return ""
}

// fill sets the fields of to that its view did not show. A list or a map that was
// shown as <none> is empty and not nil.
func fill(to, from reflect.Value) {
	switch {
	case !to.CanSet():
	case to.IsZero():
		to.Set(from)
	case to.Kind() == reflect.Struct:
		for i := range to.NumField() {
			fill(to.Field(i), from.Field(i))
		}
	case to.Kind() == reflect.Map:
		for key, value := range from.Seq2() {
			if !to.MapIndex(key).IsValid() {
				to.SetMapIndex(key, value)
			}
		}
	}
}

// coverage says which objects of a kind the evidence would have if they existed: all,
// or those of some namespaces. A file that lists several namespaces was made with -A.
func (e *Evidence) coverage(k objects.Kind) (all bool, namespaces []string) {
	if e.emptyLists[k.Resource] {
		return true, nil
	}
	seen, first := map[string]bool{}, map[string]string{} // first is by file
	for _, o := range e.held(k.APIVersion, k.Name) {
		if !o.listed && !o.tabulated {
			continue
		}
		namespace := o.GetNamespace()
		if other, ok := first[o.file]; ok && other != namespace {
			return true, nil
		}
		if first[o.file] = namespace; !seen[namespace] {
			seen[namespace], namespaces = true, append(namespaces, namespace)
		}
	}
	return false, namespaces
}
