package objectedit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// adopters has the controllers that adopt an object of a kind if it matches their selector and has no controller. They then
// delete the pods that they have too many of. Source: k8s.io/kubernetes, pkg/controller/controller_ref_manager.go.
var adopters = map[string][]schema.GroupVersionKind{
	"Pod": {
		{Group: "apps", Version: "v1", Kind: "ReplicaSet"}, {Group: "apps", Version: "v1", Kind: "DaemonSet"},
		{Group: "batch", Version: "v1", Kind: "Job"}, {Version: "v1", Kind: "ReplicationController"},
	},
	"ReplicaSet.apps": {{Group: "apps", Version: "v1", Kind: "Deployment"}},
}

// adoption says which controller would adopt pods because of changed labels or a changed selector, or returns "".
func (a api) adoption(ctx context.Context, now, next document) (loss string, err error) {
	m := meta(next)
	if kindOf(next) == "ReplicationController" && !equal(selectorOf(now), selectorOf(next)) { // other selectors are immutable
		err := a.eachPod(ctx, podOwnerOf(next), func(p *corev1.Pod) {
			if metav1.GetControllerOf(p) == nil {
				loss = "makes it adopt pod " + p.Name + ", which it can then delete"
			}
		})
		return loss, err
	}
	if equal(meta(now).GetLabels(), m.GetLabels()) {
		return "", nil
	}
	owner, kinds := metav1.GetControllerOf(m), adopters[kindOf(next)]
	mayBeOrphaned := owner == nil || owner.Kind == "StatefulSet" || slices.ContainsFunc(kinds, func(k schema.GroupVersionKind) bool { return k.Kind == owner.Kind })
	if !mayBeOrphaned {
		return "", nil
	}
	for _, kind := range kinds {
		controllers, failed := listAll[document](ctx, a, root(kind.GroupVersion())+"/namespaces/"+m.GetNamespace()+"/"+strings.ToLower(kind.Kind)+"s")
		if failed != nil {
			err = needing(fmt.Errorf("list %ss: %w", kind.Kind, failed), "list on "+kind.Kind+"s in namespace "+m.GetNamespace())
		}
		for _, c := range controllers {
			meta(c).SetGroupVersionKind(kind)
			switch selector, invalid := metav1.LabelSelectorAsSelector(selectorOf(c)); {
			case invalid != nil || !selector.Matches(labels.Set(m.GetLabels())):
			case owner != nil && owner.UID == meta(c).GetUID():
				return "", nil // it keeps its controller
			default:
				loss = fmt.Sprintf("makes %s %s adopt it and delete surplus pods", kind.Kind, meta(c).GetName())
			}
		}
	}
	return loss, err
}

// selectorOf returns nil for an object without a selector.
func selectorOf(d document) (selector *metav1.LabelSelector) {
	value, _, _ := unstructured.NestedFieldNoCopy(d, "spec", "selector")
	if kindOf(d) == "ReplicationController" {
		value = document{"matchLabels": value}
	}
	_ = convert(value, &selector) // the API server has validated it
	return selector
}
