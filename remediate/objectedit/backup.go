package objectedit

import (
	"compress/gzip"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A backup has the objects of a bulk deletion, in the form in which kubectl create takes them back.
type backup struct {
	api
	file  string
	out   *json.Encoder
	saved map[types.UID]bool
}

// The resources whose objects a Job may own, and that have data of their own.
var (
	secretsResource    = resource{metav1.APIResource{Name: "secrets", Kind: "Secret", Namespaced: true}, corev1.SchemeGroupVersion}
	configMapsResource = resource{metav1.APIResource{Name: "configmaps", Kind: "ConfigMap", Namespaced: true}, corev1.SchemeGroupVersion}
)

// backUp writes one file with the objects that fill adds.
func (c *Cluster) backUp(ctx context.Context, name string, fill func(*backup) error) (_ *backup, err error) {
	b := &backup{api: c.api, saved: map[types.UID]bool{}}
	name = fmt.Sprintf("%s-%s-%s.json.gz", name, time.Now().UTC().Format("20060102T150405Z"), strings.ToLower(rand.Text()[:6]))
	b.file, err = c.Archive.Save(ctx, name, func(w io.Writer) error {
		compressed := gzip.NewWriter(w)
		b.out = json.NewEncoder(compressed)
		if err := fill(b); err != nil {
			return err
		}
		return compressed.Close()
	})
	if err == nil {
		return b, nil
	}
	err = fmt.Errorf("nothing was deleted, because the objects could not be saved: %w", err)
	if errors.Is(err, txn.ErrNoRoom) {
		return nil, usererr.Hint(err, "select a directory on another disk with --state-dir, or run the command on another machine")
	}
	return nil, err
}

// backupNote is the line of a preview that says where the objects are saved.
func (c *Cluster) backupNote() string {
	return "first saves them in " + c.Archive.Dir + ", which only you can read"
}

// addListed saves those objects of a list that have one of some UIDs.
func (b *backup) addListed(ctx context.Context, r resource, namespace string, query url.Values, uids []types.UID) error {
	wanted := map[types.UID]bool{}
	for _, uid := range uids {
		wanted[uid] = true
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	err := listPages(ctx, b.api, r.path(namespace), query, asJSON, func(raw json.RawMessage) {
		o, err := decode(raw)
		if err == nil && wanted[meta(o).GetUID()] {
			err = b.add(r, o)
		}
		if err != nil {
			stop(err)
		}
	})
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// addDependents saves the objects of a resource that the garbage collector deletes with the saved ones.
func (b *backup) addDependents(ctx context.Context, r resource, namespace string) error {
	var paths []string
	isSaved := func(owner metav1.OwnerReference) bool { return b.saved[owner.UID] }
	err := listPages(ctx, b.api, r.path(namespace), url.Values{"limit": {"100"}}, asMetadataList, func(o metav1.PartialObjectMetadata) {
		if slices.ContainsFunc(o.OwnerReferences, isSaved) {
			paths = append(paths, path.Join(r.path(o.Namespace), o.Name))
		}
	})
	if err != nil {
		return fmt.Errorf("list %s: %w", r, err)
	}
	for _, at := range paths {
		o, err := b.get(ctx, at)
		if err == nil && o != nil {
			meta(o).SetOwnerReferences(nil) // a restored owner has another UID
			err = b.add(r, o)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *backup) add(r resource, o document) error {
	b.saved[meta(o).GetUID()] = true
	o["apiVersion"], o["kind"] = r.version.String(), r.Kind // the items of a list have neither
	for _, field := range []string{"uid", "resourceVersion", "generation", "managedFields"} {
		unstructured.RemoveNestedField(o, "metadata", field)
	}
	if r.String() == edit.JobsResource {
		if err := suspendJob(o); err != nil {
			return err
		}
	}
	return b.out.Encode(o)
}

// suspendJob keeps a restored Job from running again, because a new Job has no status. It also removes the selector and the
// labels that the API server derives from the UID (kubernetes, pkg/registry/batch/job/strategy.go, generateSelector).
func suspendJob(job document) error {
	meta(job).SetOwnerReferences(nil) // a CronJob warns of a Job that is unfinished and not its active one
	if isManual, _, _ := unstructured.NestedBool(job, "spec", "manualSelector"); !isManual {
		unstructured.RemoveNestedField(job, "spec", "selector")
		for _, label := range []string{batchv1.ControllerUidLabel, "controller-uid"} {
			unstructured.RemoveNestedField(job, "metadata", "labels", label)
			unstructured.RemoveNestedField(job, "spec", "template", "metadata", "labels", label)
		}
	}
	return unstructured.SetNestedField(job, true, "spec", "suspend")
}

// wayBack is a line with the command that creates the saved objects again.
func (c *Cluster) wayBack(b *backup) string {
	return "to create them again: " + c.Connection.Command("gzip -dc "+command.Quote(b.file)+" | kubectl create -f -")
}
