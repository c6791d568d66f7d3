package objectedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
)

// restoreTemplate applies [edit.RestoreTemplate]. It goes by the numbers of the revisions and not by the time of an edit,
// because an edit that only removes a field leaves no time.
func (a api) restoreTemplate(ctx context.Context, x *object, name string, doc document) (any, error) {
	at, err := field.Parse(name)
	if err != nil {
		return nil, err
	}
	if writesPersistentVolume(doc) {
		return nil, errors.New("its pods may have migrated the data on their volume; back the volume up, and then use kubectl rollout undo")
	}
	revisions, err := a.revisionsOf(ctx, x)
	if err != nil {
		return nil, err
	}
	present, _ := at.Get(doc) // nil if the field is not set
	for i, revision := range revisions {
		earlier, _ := at.Get(revision)
		isPresent := reflect.DeepEqual(earlier, present)
		if name == edit.PodTemplate { // API defaults can make an old copy of the same template differ
			isPresent = i == 0
		}
		switch {
		case isPresent:
		case earlier == nil:
			return at.Remove(doc)
		default:
			return at.Set(doc, earlier)
		}
	}
	return nil, fmt.Errorf("its revision history has no earlier %s; restore it from its manifest or chart", name)
}

// revisionsOf returns a workload as each of its revisions has it, the latest first. They have only the pod template.
// Source: kubectl, pkg/polymorphichelpers/rollback.go.
func (a api) revisionsOf(ctx context.Context, x *object) (revisions []document, err error) {
	w := workloadOf(x.Before)
	if w == nil || w.Kind == "StatefulSet" {
		return nil, errors.New("only a Deployment or a DaemonSet can be given an earlier pod template")
	}
	resource, location := "replicasets", []string{"spec", "template"}
	if w.Kind == "DaemonSet" {
		resource, location = "controllerrevisions", []string{"data", "spec", "template"}
	}
	all, err := listAll[unparsed](ctx, a, path.Join(path.Dir(path.Dir(x.Path)), resource))
	if err != nil {
		return nil, fmt.Errorf("list its %s: %w", resource, err)
	}
	slices.SortFunc(all, func(a, b unparsed) int { return cmp.Compare(revisionOf(b.document), revisionOf(a.document)) })
	for _, r := range all {
		owner := metav1.GetControllerOf(meta(r.document))
		template, found, _ := unstructured.NestedMap(r.document, location...)
		if owner == nil || owner.UID != x.uid || !found {
			continue
		}
		delete(template, "$patch") // a ControllerRevision holds a patch
		unstructured.RemoveNestedField(template, "metadata", "labels", appsv1.DefaultDeploymentUniqueLabelKey)
		revisions = append(revisions, document{"spec": document{"template": template}})
	}
	return revisions, nil
}

// unparsed is an item of a list whose integers stay exact.
type unparsed struct{ document document }

func (u *unparsed) UnmarshalJSON(raw []byte) (err error) {
	u.document, err = decode(raw)
	return err
}

// revisionOf returns the number of a ControllerRevision or a ReplicaSet.
func revisionOf(d document) int64 {
	if n, ok := d["revision"].(int64); ok {
		return n
	}
	n, _ := strconv.ParseInt(meta(d).GetAnnotations()["deployment.kubernetes.io/revision"], 10, 64) // without one, it is the oldest
	return n
}
