package objectedit

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/objects"
)

func meta(d document) *unstructured.Unstructured { return &unstructured.Unstructured{Object: d} }

func clone(d document) document { return runtime.DeepCopyJSON(d) }

func equal(a, b any) bool { return reflect.DeepEqual(a, b) }

// bare returns a copy without what the API server and controllers maintain. kubectl can create it again.
func bare(d document) document {
	if d == nil {
		return nil
	}
	d = clone(d)
	delete(d, "status")
	for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"} {
		unstructured.RemoveNestedField(d, "metadata", field)
	}
	unstructured.RemoveNestedField(d, "metadata", "annotations", "deprecated.daemonset.template.generation")
	if len(meta(d).GetAnnotations()) == 0 {
		meta(d).SetAnnotations(nil)
	}
	return d
}

// merge makes in now the change that leads from one value to another; nil is an absent value. Where somebody else has
// given a field a third value, it keeps that and lists the field.
func merge(from, to, now any, at string) (_ any, kept []string) {
	switch {
	case equal(from, to):
		return now, nil
	case equal(now, from), equal(now, to):
		return to, nil
	}
	switch now := now.(type) {
	case map[string]any:
		from, ok1 := from.(map[string]any)
		to, ok2 := to.(map[string]any)
		if ok1 || ok2 {
			out, kept := mergeFields(from, to, now, func(key string) string { return strings.TrimPrefix(at+"."+key, ".") })
			return out, kept
		}
	case []any:
		from, _ := from.([]any)
		to, _ := to.([]any)
		return mergeList(from, to, now, at)
	}
	return now, []string{at}
}

func mergeFields(from, to, now map[string]any, at func(key string) string) (out map[string]any, kept []string) {
	keys := maps.Clone(now)
	maps.Copy(keys, from)
	maps.Copy(keys, to)
	out = maps.Clone(now)
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		v, k := merge(from[key], to[key], now[key], at(key))
		if kept = append(kept, k...); v != nil {
			out[key] = v
		} else if now[key] != nil {
			delete(out, key)
		}
	}
	return out, kept
}

// mergeList matches items by name, as containers and webhooks have one. Other objects, such as taints, can only be
// added or removed. The order of strings, such as arguments, has a meaning, so their lists are not merged.
func mergeList(from, to, now []any, at string) (out []any, kept []string) {
	f, t, n := byName(from), byName(to), byName(now)
	added, removed := without(to, from), without(from, to)
	switch {
	case len(added)+len(removed) == 0: // only the order changed
	case f != nil && t != nil && n != nil:
		items, kept := mergeFields(f, t, n, func(name string) string { return at + "[name=" + name + "]" })
		for _, item := range slices.Concat(now, to) {
			if v := items[nameOf(item)]; v != nil {
				out = append(out, v)
				delete(items, nameOf(item))
			}
		}
		return out, kept
	case slices.ContainsFunc(slices.Concat(added, removed), func(v any) bool { _, ok := v.(map[string]any); return !ok }):
	case slices.ContainsFunc(without(removed, now), func(v any) bool { return containsFields(without(now, to), v) }): // it has gained fields
	case len(without(removed, now)) == 0 || len(without(added, now)) == 0: // else a changed item has a third value
		return append(without(now, removed), without(added, now)...), nil
	}
	return now, []string{at}
}

func nameOf(item any) string {
	m, _ := item.(map[string]any)
	name, _ := m["name"].(string)
	return name
}

// byName returns nil unless every item has a name of its own.
func byName(list []any) map[string]any {
	out := map[string]any{}
	for _, item := range list {
		if name := nameOf(item); name == "" || out[name] != nil {
			return nil
		}
		out[nameOf(item)] = item
	}
	return out
}

func without(list, items []any) []any {
	return slices.DeleteFunc(slices.Clone(list), func(v any) bool {
		return slices.ContainsFunc(items, func(x any) bool { return equal(v, x) })
	})
}

// has reports whether now has the change that leads from one document to another.
func has(now, from, to document) bool {
	if now == nil || to == nil {
		return now == nil && to == nil
	}
	merged, kept := merge(from, to, now, "")
	return len(kept) == 0 && equal(merged, now)
}

// text returns a document as YAML. It is nil for one that does not exist.
func text(d document) []byte {
	if d == nil {
		return nil
	}
	b, _ := yaml.Marshal(d) // it came from JSON
	return b
}

// hideSecrets returns two versions of an object without the values of a Secret, or the copy that kubectl apply keeps.
func hideSecrets(before, after document) (document, document) {
	before, after = clone(before), clone(after)
	hide := func(only func(key string) bool, path ...string) {
		old, now := mapAt(before, path...), mapAt(after, path...)
		for key, v := range now {
			if was, ok := old[key]; only(key) && ok && !equal(was, v) {
				now[key] = "(hidden, changed)"
			} else if only(key) {
				now[key] = "(hidden)"
			}
		}
		for key := range old {
			if only(key) {
				old[key] = "(hidden)"
			}
		}
	}
	secret := meta(before).GetKind() == "Secret" // some tools copy its values to annotations
	hide(func(key string) bool { return secret || key == corev1.LastAppliedConfigAnnotation }, "metadata", "annotations")
	hide(func(string) bool { return secret }, "data")
	return before, after
}

// hideUnchanged removes from two versions of a custom resource the annotations, top-level fields and fields of its spec that are
// the same. They would be the context of a diff. An Application or HelmRelease has Helm values there, and tokens in repository URLs.
func hideUnchanged(before, after document) {
	kind, isBuiltIn := objects.ForResource(meta(before).GetKind())
	if before == nil || after == nil || (isBuiltIn && kind.Group() == meta(before).GroupVersionKind().Group) {
		return
	}
	for _, path := range [][]string{{"metadata", "annotations"}, {"spec"}, nil} {
		old, now := mapAt(before, path...), mapAt(after, path...)
		size := len(old)
		for key, value := range old {
			if other, found := now[key]; found && equal(value, other) {
				delete(old, key)
				delete(now, key)
			}
		}
		if len(old) < size && path != nil {
			old["(others)"], now["(others)"] = "(unchanged)", "(unchanged)"
		}
	}
}

// mapAt returns the map at a path of a document, or nil.
func mapAt(d document, path ...string) map[string]any {
	v, _, _ := unstructured.NestedFieldNoCopy(d, path...)
	m, _ := v.(map[string]any)
	return m
}
