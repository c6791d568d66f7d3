package objectedit

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// finalizerPatience is how long the controller of a finalizer has had before it is removed.
const finalizerPatience = time.Minute

var errFinalized = errors.New("an object is deleted with its last finalizer, and no finalizer can be added to an object that is being deleted")

// PlanFinalizers plans to remove finalizers from objects that are being deleted. It never touches another object.
// It refuses while the controller of one of the finalizers is alive.
func (c *Cluster) PlanFinalizers(ctx context.Context, f *edit.Finalizers) (*Edit, error) {
	if len(validation.IsDNS1123Label(f.Namespace)) > 0 {
		return nil, usererr.Usagef("%q is not a valid name", f.Namespace)
	}
	if i := slices.IndexFunc(f.Names, edit.IsBuiltInFinalizer); i >= 0 {
		return nil, fmt.Errorf("the finalizer %s is one of Kubernetes' own, which protect data and the order of deletion", f.Names[i])
	}
	paths, unlisted, err := c.findHeld(ctx, f)
	if err != nil {
		return nil, err
	}
	var planned []*object
	for _, path := range append(paths, "/api/v1/namespaces/"+f.Namespace) {
		x, err := c.planRelease(ctx, path, f.Names)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if x != nil {
			planned = append(planned, x)
		}
	}
	names := checks.List(f.Names, 3)
	note := "the cleanup of " + names + " is skipped, so what these objects have created elsewhere stays"
	if len(unlisted) > 0 {
		note += "; " + checks.List(unlisted, 3) + " could not be listed"
	}
	switch {
	case len(planned) == 0 && len(unlisted) > 0:
		return nil, fmt.Errorf("found no deleted object with the finalizer %s, but %s could not be listed", names, checks.List(unlisted, 3))
	case len(planned) == 0:
		return nil, fmt.Errorf("no object in namespace %s has waited for the finalizer %s for %s: %w",
			f.Namespace, names, checks.Span(finalizerPatience), txn.ErrNoChange)
	}
	if err := c.checkControllersGone(ctx, f.Names); err != nil {
		return nil, err
	}
	label := fmt.Sprintf("%s in namespace %s", checks.Count(len(planned), "deleted object"), f.Namespace)
	return c.newEdit(label, note, planned...), nil
}

// findHeld returns the paths of the objects in the namespace that wait for one of the finalizers, and what it could not list.
func (a api) findHeld(ctx context.Context, f *edit.Finalizers) (paths, unlisted []string, _ error) {
	seen := map[string]bool{"events": true, "events.events.k8s.io": true}
	failed, err := a.discover(ctx, func(schema.GroupVersion) bool { return true }, func(r resource) bool {
		isEditable := slices.Contains(r.Verbs, "list") && slices.Contains(r.Verbs, "update")
		if !r.Namespaced || !isEditable || seen[r.String()] {
			return true
		}
		seen[r.String()] = true
		err := a.eachMetadata(ctx, r.path(f.Namespace), func(o *metav1.PartialObjectMetadata) {
			if isHeld(o, f.Names) {
				paths = append(paths, r.path(f.Namespace)+"/"+o.Name)
			}
		})
		if err != nil {
			unlisted = append(unlisted, r.String())
		}
		return true
	})
	return paths, append(unlisted, failed...), err
}

// eachMetadata visits the metadata of every object of a collection.
func (a api) eachMetadata(ctx context.Context, path string, visit func(*metav1.PartialObjectMetadata)) error {
	return listPages(ctx, a, path, url.Values{"limit": {"500"}}, asMetadataList, func(o metav1.PartialObjectMetadata) { visit(&o) })
}

// isHeld reports whether an object was deleted a while ago, and has one of the finalizers.
func isHeld(o metav1.Object, finalizers []string) bool {
	deleted := o.GetDeletionTimestamp()
	hasOne := slices.ContainsFunc(o.GetFinalizers(), func(name string) bool { return slices.Contains(finalizers, name) })
	return hasOne && deleted != nil && time.Since(deleted.Time) >= finalizerPatience
}

// planRelease plans to remove finalizers from one object. It returns nil if they do not hold it.
func (c *Cluster) planRelease(ctx context.Context, path string, finalizers []string) (*object, error) {
	now, err := c.get(ctx, path)
	if err != nil || now == nil || !isHeld(meta(now), finalizers) {
		return nil, err
	}
	if manager := activeManager(meta(now), finalizers); manager != "" {
		return nil, errAlive(checks.List(finalizers, 3), manager+" has added it, and is still updating the deleted object")
	}
	x := &object{Path: path, Before: bare(now), Released: true, uid: meta(now).GetUID(), wanted: bare(now)}
	kept := slices.DeleteFunc(meta(now).GetFinalizers(), func(name string) bool { return slices.Contains(finalizers, name) })
	if len(kept) == 0 {
		kept = nil // removes the field, as the API server does
	}
	meta(x.wanted).SetFinalizers(kept)
	if _, err := c.put(ctx, x, txn.Forward, dryRun); err != nil {
		return nil, fmt.Errorf("dry run: %w", err)
	}
	x.After = x.wanted
	return x, nil
}

// WhyFinal implements [txn.Finalizer].
func (e *Edit) WhyFinal() string {
	if e.Objects[0].Released {
		return errFinalized.Error()
	}
	return ""
}

// writeReleased is Write for the removal of finalizers. The deletion of one object can take others with it.
func (e *Edit) writeReleased(ctx context.Context, d txn.Direction) error {
	if d == txn.Back {
		return errFinalized
	}
	for _, x := range e.Objects {
		x.mayBeWritten = true
		if _, err := e.put(ctx, x, d, strict); err != nil {
			if now, readErr := e.get(ctx, x.Path); now != nil || readErr != nil {
				return errors.New(x.Path + ": " + err.Error()) // ErrChanged would promise that nothing was written
			}
		}
		x.written = true
	}
	return e.update()
}

// verifyReleased is Verify for the removal of finalizers.
func (e *Edit) verifyReleased(ctx context.Context) error {
	var reasons []string
	for _, x := range e.Objects {
		now, err := e.get(ctx, x.Path)
		name := meta(x.Before).GetKind() + " " + meta(x.Before).GetName()
		switch {
		case err != nil:
			reasons = append(reasons, name+" could not be read: "+err.Error())
		case meta(now).GetUID() == x.uid && len(meta(now).GetFinalizers()) > 0:
			reasons = append(reasons, name+" still waits for "+checks.List(meta(now).GetFinalizers(), 3))
		}
	}
	if len(reasons) > 0 {
		return &txn.NotVerified{Reasons: reasons}
	}
	return nil
}
