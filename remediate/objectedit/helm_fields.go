package objectedit

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	writer "github.com/ktriage/ktriage/remediate/live"
)

// ownManager is the field manager that the API server derives from ktriage's user agent.
const ownManager = "ktriage"

// helmFieldsOf returns the fields that Helm manages with server-side apply, or nil. Helm's field manager has the name of
// its binary, so it is recognised by the annotation that it sets.
func helmFieldsOf(d document) *metav1.ManagedFieldsEntry {
	for _, entry := range meta(d).GetManagedFields() {
		var fields struct {
			Metadata struct {
				Annotations map[string]any `json:"f:annotations"`
			} `json:"f:metadata"`
		}
		if entry.Operation != metav1.ManagedFieldsOperationApply || entry.FieldsV1 == nil {
			continue
		}
		raw, _ := entry.FieldsV1.MarshalJSON() // it came from JSON
		if json.Unmarshal(raw, &fields) == nil && fields.Metadata.Annotations["f:meta.helm.sh/release-name"] != nil {
			return &entry
		}
	}
	return nil
}

// returnFieldsToHelm gives Helm back the fields that a write has taken from it, and leaves those that it has added without
// a manager. Otherwise the next helm upgrade that sets one of them fails with a conflict. No value changes.
func (a api) returnFieldsToHelm(ctx context.Context, x *object) error {
	if x.HelmFields == nil {
		return nil
	}
	isOwn := func(e metav1.ManagedFieldsEntry) bool { return e.Manager == ownManager && e.Subresource == "" }
	isHelms := func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == x.HelmFields.Manager && e.Operation == x.HelmFields.Operation && e.Subresource == ""
	}
	for try := 0; ; try++ {
		now, err := a.get(ctx, x.Path)
		entries := meta(now).GetManagedFields()
		if err != nil || !slices.ContainsFunc(entries, isOwn) {
			return err
		}
		others := slices.DeleteFunc(slices.DeleteFunc(entries, isOwn), isHelms)
		next := clone(now)
		meta(next).SetManagedFields(append(others, *x.HelmFields))
		_, err = a.write(ctx, x.Path, strict, now, next)
		if writer.StatusCode(err) != http.StatusConflict || try == maxConflicts {
			return err
		}
	}
}
