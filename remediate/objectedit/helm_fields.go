package objectedit

import (
	"context"
	"net/http"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	writer "github.com/ktriage/ktriage/remediate/live"
)

// ownManager is the field manager that the API server derives from ktriage's user agent.
const ownManager = "ktriage"

var releaseAnnotation = fieldpath.MakePathOrDie("metadata", "annotations", "meta.helm.sh/release-name")

type managers = []metav1.ManagedFieldsEntry

// managersUnderHelm returns the field managers of an object that Helm manages with server-side apply, or nil.
func managersUnderHelm(d document) managers {
	if all := meta(d).GetManagedFields(); slices.ContainsFunc(all, isHelm) {
		return all
	}
	return nil
}

// isHelm recognises Helm by the annotation that it sets, because its field manager has the name of its binary.
// Flux's helm-controller forces conflicts. If it got an added field, its correction of drift would remove that.
func isHelm(e metav1.ManagedFieldsEntry) bool {
	return e.Manager != "helm-controller" && e.Operation == metav1.ManagedFieldsOperationApply && fieldsOf(e).Has(releaseAnnotation)
}

func isOwn(e metav1.ManagedFieldsEntry) bool { return e.Manager == ownManager && e.Subresource == "" }

func fieldsOf(e metav1.ManagedFieldsEntry) *fieldpath.Set {
	fields := fieldpath.NewSet()
	if e.FieldsV1 != nil {
		_ = fields.FromJSON(e.FieldsV1.GetRawReader()) // the API server has written it
	}
	return fields
}

func withFields(e metav1.ManagedFieldsEntry, fields *fieldpath.Set) metav1.ManagedFieldsEntry {
	raw, _ := fields.ToJSON() // it came from JSON
	e.FieldsV1 = metav1.NewFieldsV1(string(raw))
	return e
}

// returnFields gives the fields that a write has taken back to their managers. Otherwise the next helm upgrade that sets
// one of them fails with a conflict. No value changes.
func (a api) returnFields(ctx context.Context, x *object) error {
	if x.Managers == nil {
		return nil
	}
	for try := 0; ; try++ {
		now, err := a.get(ctx, x.Path)
		if err != nil || now == nil {
			return err
		}
		next := clone(now)
		meta(next).SetManagedFields(handBack(x.Managers, meta(now).GetManagedFields(), x.After == nil))
		_, err = a.write(ctx, x.Path, strict, now, next)
		if writer.StatusCode(err) != http.StatusConflict || try == maxConflicts {
			return err
		}
	}
}

// handBack returns an object's managers, given those before and after ktriage's write. Helm also gets the fields that the
// write has added, so that the chart decides about them. It does not get those of an object that was created again, because
// the API server has filled some of them in.
func handBack(before, after managers, wasCreated bool) managers {
	taken := fieldpath.NewSet()
	all := slices.Clone(after)
	if i := slices.IndexFunc(all, isOwn); i >= 0 {
		taken = fieldsOf(all[i])
		// The entry dates the edit. It keeps only a field that Helm never changes.
		all[i] = withFields(all[i], fieldpath.NewSet(releaseAnnotation))
	}
	before = slices.DeleteFunc(slices.Clone(before), isOwn)
	added := taken
	for _, earlier := range before {
		added = added.Difference(fieldsOf(earlier))
	}
	for _, earlier := range before {
		returned := fieldsOf(earlier).Intersection(taken)
		if isHelm(earlier) {
			returned = fieldsOf(earlier) // also what the write has removed, which an undo brings back
		}
		if isHelm(earlier) && !wasCreated {
			returned = returned.Union(added)
		}
		i := slices.IndexFunc(all, func(e metav1.ManagedFieldsEntry) bool {
			return e.Manager == earlier.Manager && e.Operation == earlier.Operation && e.Subresource == earlier.Subresource
		})
		if i >= 0 {
			all[i] = withFields(all[i], fieldsOf(all[i]).Union(returned))
		} else if !returned.Empty() {
			all = append(all, withFields(earlier, returned))
		}
	}
	return all
}
