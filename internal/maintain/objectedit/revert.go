package objectedit

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/addonfile"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

// checkRevert refuses a revert that is not safe. The operator has seen only its ID, and not the values that it writes.
func checkRevert(o *edit.Object) error {
	if o.Revert == nil {
		return nil
	}
	if o.Revert.Unsafe != "" {
		return errors.New("this change cannot be taken back safely: " + o.Revert.Unsafe)
	}
	for _, c := range o.Changes {
		if text := c.Name + c.Value; redact.HasStandIn(text) || strings.Contains(text, strings.TrimSpace(allowlist.Reduced)) {
			return fmt.Errorf("a value from %s was redacted, so it cannot be written back", o.Revert.Source)
		}
	}
	return nil
}

// apply returns a document of an object with one change made.
func (a api) apply(ctx context.Context, x *object, c edit.Change, doc any) (any, error) {
	switch {
	case addonfile.Handles(c.Op):
		return addonfile.Apply(doc, c)
	case c.Op == edit.RestoreTemplate:
		at, err := time.Parse(time.RFC3339, c.Name)
		if err != nil {
			return nil, err
		}
		template, err := a.templateAt(ctx, x, at)
		if err != nil {
			return nil, err
		}
		next := maps.Clone(doc.(document))
		spec, _, _ := unstructured.NestedMap(next, "spec")
		spec["template"], next["spec"] = template, spec
		if writesPersistentVolume(doc.(document)) {
			return nil, errors.New("its pods may have migrated the data on their volume; back the volume up, and then use kubectl rollout undo")
		}
		return next, nil
	}
	return c.Apply(doc)
}

// templateAt returns the pod template of the latest revision that a workload had at a time.
// Source: kubectl, pkg/polymorphichelpers/rollback.go.
func (a api) templateAt(ctx context.Context, x *object, at time.Time) (document, error) {
	w := workloadOf(x.Before)
	if w == nil || w.Kind == "StatefulSet" {
		return nil, errors.New("only a Deployment or a DaemonSet can be given an earlier pod template")
	}
	resource, location := "replicasets", []string{"spec", "template"}
	if w.Kind == "DaemonSet" {
		resource, location = "controllerrevisions", []string{"data", "spec", "template"}
	}
	revisions, err := listAll[unparsed](ctx, a, path.Join(path.Dir(path.Dir(x.Path)), resource))
	if err != nil {
		return nil, fmt.Errorf("list its %s: %w", resource, err)
	}
	var latest, youngest document
	for _, r := range revisions {
		m := meta(r.document)
		owner := metav1.GetControllerOf(m)
		existed := owner != nil && owner.UID == x.uid && !m.GetCreationTimestamp().After(at)
		if existed && (latest == nil || revisionOf(r.document) > revisionOf(latest)) {
			latest = r.document
		}
		if existed && (youngest == nil || m.GetCreationTimestamp().After(meta(youngest).GetCreationTimestamp().Time)) {
			youngest = r.document
		}
	}
	// A rollback gives an old revision a new number, and nothing says when.
	if latest != nil && meta(youngest).GetCreationTimestamp().After(meta(latest).GetCreationTimestamp().Time) {
		return nil, errors.New("it has been rolled back, so its revision of that time is not known; choose one from kubectl rollout history")
	}
	template, found, _ := unstructured.NestedMap(latest, location...)
	if !found {
		return nil, fmt.Errorf("its revision history has no pod template from before %s; restore it from its manifest or chart", at.Format(time.RFC3339))
	}
	delete(template, "$patch") // a ControllerRevision holds a patch
	unstructured.RemoveNestedField(template, "metadata", "labels", appsv1.DefaultDeploymentUniqueLabelKey)
	return template, nil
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

// create fills in an object that does not exist. It refuses one that an undo could not delete without a loss.
func (c *Cluster) create(ctx context.Context, r resource, x *object, manifest string) (err error) {
	if x.wanted, err = decode([]byte(manifest)); err != nil {
		return fmt.Errorf("read its manifest: %w", err)
	}
	m := meta(x.wanted)
	serviceType, _, _ := unstructured.NestedString(x.wanted, "spec", "type")
	isInternalService := r.String() == "services" && (serviceType == "" || serviceType == string(corev1.ServiceTypeClusterIP))
	switch {
	case m.GetKind() != r.Kind || r.path(m.GetNamespace())+"/"+m.GetName() != x.Path:
		return errors.New("the manifest is that of another object")
	case !configuration(r) && !isInternalService && r.String() != "serviceaccounts":
		return fmt.Errorf("creating this %s cannot be undone safely; only configuration, a ServiceAccount or a Service of type ClusterIP can be created", r.Kind)
	}
	if x.After, err = c.put(ctx, x, txn.Forward, dryRun); err != nil {
		return fmt.Errorf("dry run: %w", err)
	}
	return nil
}

// cutRestart separates the changes of an object from the workload that is restarted after them, which may be "".
func cutRestart(changes []edit.Change) (_ []edit.Change, workload string) {
	if n := len(changes) - 1; n >= 0 && changes[n].Op == edit.Restart {
		return changes[:n], changes[n].Name
	}
	return changes, ""
}

// planRestart plans what kubectl rollout restart does to a workload such as deployment/coredns.
func (c *Cluster) planRestart(ctx context.Context, namespace, workload string) (*object, error) {
	kind, name, _ := strings.Cut(workload, "/")
	x := &object{Path: "/apis/apps/v1/namespaces/" + namespace + "/" + kind + "s/" + name, Restart: true}
	now, err := c.get(ctx, x.Path)
	if err != nil {
		return nil, err
	}
	if workloadOf(now) == nil {
		return nil, errors.New("it does not exist")
	}
	x.Before, x.uid = bare(now), meta(now).GetUID()
	const annotation = `spec.template.metadata.annotations["kubectl.kubernetes.io/restartedAt"]`
	return x, c.change(ctx, x, []edit.Change{{Op: edit.Set, Name: annotation, Value: strconv.Quote(time.Now().UTC().Format(time.RFC3339Nano))}}, false)
}
