package sample

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"
)

// staleAfter is the age from which a managedFields entry cannot be that of the
// change just seen. Removing a field, for one, updates no entry.
const staleAfter = 5 * time.Second

// writerOf returns the managedFields entry behind a change, or the zero entry,
// and a field that it took from another manager.
//
// Times have a resolution of one second, so most changes of a hot object alter
// no entry. Managers that wrote in the same second then share the credit evenly.
func writerOf(before, after Metadata, at time.Time, credited map[string]int) (writer managedEntry, taken string) {
	for _, e := range after.ManagedFields {
		if before.Name == "" {
			break
		}
		old := before.entry(e)
		gained := without(e, old)
		if len(gained) == 0 && !e.Time.After(old.Time) {
			continue
		}
		for _, rival := range before.ManagedFields {
			for _, field := range without(rival, after.entry(rival)) {
				if _, ok := slices.BinarySearch(gained, field); ok && rival.Manager != e.Manager {
					return e, field
				}
			}
		}
		return e, ""
	}
	specChanged := before.Name != "" && after.Generation != before.Generation
	var scaler managedEntry
	for _, e := range after.ManagedFields {
		if specChanged && e.Subresource == "scale" && e.Time.IsZero() { // such an entry has no time
			scaler = e
		}
		if at.Sub(e.Time) > staleAfter || specChanged && e.Subresource == "status" {
			continue
		}
		if e.Time.After(writer.Time) || e.Time.Equal(writer.Time) && credited[e.Manager] < credited[writer.Manager] {
			writer = e
		}
	}
	if writer.Manager == "" {
		return scaler, ""
	}
	return writer, ""
}

// latest returns the entry with the latest time.
func (m Metadata) latest() (last managedEntry) {
	for _, e := range m.ManagedFields {
		if !e.Time.Before(last.Time) {
			last = e
		}
	}
	return last
}

// entry returns the counterpart of an entry from another revision of the object.
func (m Metadata) entry(like managedEntry) (found managedEntry) {
	for _, e := range m.ManagedFields {
		// A manager that has used several API versions has an entry for each.
		if e.Manager == like.Manager && e.Operation == like.Operation && e.Subresource == like.Subresource &&
			e.APIVersion == like.APIVersion {
			return e
		}
	}
	return found
}

// without returns the fields that a owns and b does not, sorted.
func without(a, b managedEntry) []string {
	if bytes.Equal(a.FieldsV1, b.FieldsV1) {
		return nil
	}
	owned, other := a.fields(), b.fields()
	maps.DeleteFunc(owned, func(field string, _ bool) bool { return other[field] })
	return slices.Sorted(maps.Keys(owned))
}

// fields returns the paths of the entry's leaves. List keys hold values, and are left out.
func (e managedEntry) fields() map[string]bool {
	type tree map[string]tree
	var root tree
	out := map[string]bool{}
	if json.Unmarshal(e.FieldsV1, &root) != nil {
		return out
	}
	var walk func(path string, t tree)
	walk = func(path string, t tree) {
		if len(t) == 0 && path != "" {
			out[path] = true
		}
		for key, child := range t {
			if name, ok := strings.CutPrefix(key, "f:"); ok {
				walk(path+"."+name, child)
			} else if key != "." {
				walk(path+"[]", child)
			}
		}
	}
	walk("", root)
	return out
}
