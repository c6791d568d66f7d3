package origin

import (
	"encoding/json"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Of returns the origin of a field such as "spec.hard" or "webhooks[NAME]": the
// latest manager of anything below it, except for fields with the ignored names.
func Of(kind string, o metav1.Object, field string, ignored ...string) Origin {
	created := o.GetCreationTimestamp().Time
	out := Origin{Kind: kind, Namespace: o.GetNamespace(), Name: o.GetName(), Field: field, Time: created}
	if !created.IsZero() {
		out.Action = Created
	}
	for _, e := range o.GetManagedFields() {
		if e.Subresource != "" || e.FieldsV1 == nil || e.Time == nil || out.Manager != "" && e.Time.Time.Before(out.Time) {
			continue
		}
		var set fieldSet
		if json.Unmarshal(e.FieldsV1.GetRawBytes(), &set) != nil {
			continue
		}
		owned := slices.DeleteFunc(set.leaves("", ignored), func(leaf string) bool {
			return !strings.HasPrefix(leaf+".", field+".") && !strings.HasPrefix(leaf, field+"[")
		})
		if len(owned) == 0 {
			continue
		}
		out.Manager, out.Time, out.Field, out.Action = e.Manager, e.Time.Time, field, Written
		if len(owned) == 1 {
			out.Field = owned[0]
		}
		if createdBy(o, e) {
			out.Action = Created
		}
	}
	return out
}

// createdBy reports whether e is the only entry from the second of the object's creation.
func createdBy(o metav1.Object, e metav1.ManagedFieldsEntry) bool {
	created := o.GetCreationTimestamp()
	return e.Time.Equal(&created) && !slices.ContainsFunc(o.GetManagedFields(), func(x metav1.ManagedFieldsEntry) bool {
		return x.Subresource == "" && x.Manager != e.Manager && x.Time.Equal(&created)
	})
}

// A fieldSet is FieldsV1. Its keys are "f:FIELD", "k:KEY" for a list item, and "." for the parent itself.
type fieldSet map[string]fieldSet

func (s fieldSet) leaves(path string, ignored []string) (out []string) {
	if len(s) == 0 {
		return []string{strings.TrimPrefix(path, ".")}
	}
	for key, below := range s {
		switch kind, name, _ := strings.Cut(key, ":"); {
		case key == "." || slices.Contains(ignored, name):
		case kind == "f":
			out = append(out, below.leaves(path+"."+name, ignored)...)
		default:
			var item struct{ Name string }
			if json.Unmarshal([]byte(name), &item) == nil && item.Name != "" {
				name = item.Name
				delete(below, "f:name") // whoever applies any field of an item shares its key
			}
			out = append(out, below.leaves(path+"["+name+"]", ignored)...)
		}
	}
	return out
}
